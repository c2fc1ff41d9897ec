using System.Numerics;
using System.Threading.Channels;
using ClusterLog.Broker.State.Keys;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Storage.Encryption;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.State.MessageIds;

/// <summary>
/// The archive of a broker: one worker owns the stores, and does one thing after the other. There is none before a partition needs it.
/// What waits is bounded by who waits: partitions append no batch with ids before its answer has come.
/// </summary>
/// <remarks>
/// A store lets go of its ids in the order in which they came. So that a long window does not keep those of others there, each has ids whose
/// windows are about equally long.
/// </remarks>
/// <param name="folder">The stores' folder, which may be deleted whenever the broker does not run.</param>
/// <param name="idsMax">How many ids make it full.</param>
internal sealed class MessageIdArchive(string folder, long idsMax, TimeProvider time, ILogger logger, DataCipher? cipher = null)
    : IMessageIdArchive, IAsyncDisposable
{
    /// <summary>The longest window of a store is less than so many times the shortest one, as a power of two.</summary>
    private const int WindowBits = 2;

    private readonly Channel<Action> _works = Channel.CreateUnbounded<Action>();
    private readonly Dictionary<int, MessageIdStore> _stores = [];
    private Task _running = Task.CompletedTask;
    private long _count;
    private int _life;

    /// <inheritdoc/>
    public bool IsFull => Interlocked.Read(ref _count) >= idsMax;

    /// <inheritdoc/>
    public int Life => Volatile.Read(ref _life);

    private string? Damage => _stores.Values.Select(static store => store.Damage).FirstOrDefault(static damage => damage is not null);

    public void Start() => _running = Task.Run(RunAsync);

    /// <inheritdoc/>
    public void Add(GroupId group, IReadOnlyList<(KeyDigest Id, MessageIdPlace Place)> ids, long windowMs) => _works.Writer.TryWrite(() =>
        StoreOf(windowMs).Add(group, ids, time.GetMilliseconds() + windowMs));

    /// <inheritdoc/>
    public void Find(GroupId group, KeyDigest[] ids, Action<MessageIdPlace?[], int> answer) => _works.Writer.TryWrite(() =>
    {
        var (places, isRead) = (new MessageIdPlace?[ids.Length], false);
        try
        {
            for (var i = 0; i < ids.Length; i++)
            {
                places[i] = ids[i] == default ? null : FindLatest(group, ids[i]);
            }

            isRead = Damage is null;
        }
        finally
        {
            // Else the archive is about to begin anew.
            answer(places, isRead ? Life : Life + 1);
        }
    });

    /// <summary>Whoever waits for an answer then gets none: shards have stopped before.</summary>
    public async ValueTask DisposeAsync()
    {
        _works.Writer.TryComplete();
        await _running;
        CloseStores();
    }

    private async Task RunAsync()
    {
        await foreach (var work in _works.Reader.ReadAllAsync())
        {
            try
            {
                work();
                ForgetOld();
            }
            catch (Exception exception)
            {
                // Whatever it is: the logs have the ids, and partitions read them there.
                BeginAnew(exception.Message);
            }

            if (Damage is { } damage)
            {
                BeginAnew(damage);
            }
        }
    }

    private MessageIdStore StoreOf(long windowMs)
    {
        if (_stores.Count == 0 && Directory.Exists(folder))
        {
            // Of an earlier life.
            Directory.Delete(folder, recursive: true);
        }

        var length = BitOperations.Log2((ulong)windowMs) / WindowBits;
        if (!_stores.TryGetValue(length, out var store))
        {
            store = new MessageIdStore(Path.Combine(folder, $"{length}"), idsMax, cipher);
            _stores.Add(length, store);
        }

        return store;
    }

    // Of a topic whose window was changed there may be the same id in two stores.
    private MessageIdPlace? FindLatest(GroupId group, KeyDigest id)
    {
        MessageIdPlace? latest = null;
        foreach (var store in _stores.Values)
        {
            if (store.Find(group, id) is { } place && !(latest?.Offset > place.Offset))
            {
                latest = place;
            }
        }

        return latest;
    }

    private void ForgetOld()
    {
        var count = 0L;
        foreach (var store in _stores.Values)
        {
            store.Forget(time.GetMilliseconds());
            count += store.Count;
        }

        Interlocked.Exchange(ref _count, count);
    }

    private void BeginAnew(string reason)
    {
        logger.MessageIdsLost(reason);
        CloseStores();
        Interlocked.Exchange(ref _count, 0);
        Interlocked.Increment(ref _life);
    }

    private void CloseStores()
    {
        foreach (var store in _stores.Values)
        {
            try
            {
                store.Dispose();
            }
            catch (Exception exception)
            {
                // Nothing of it is needed any more, and its files are deleted before there are others.
                logger.MessageIdsLost(exception.Message);
            }
        }

        _stores.Clear();
    }
}
