using System.Threading.Channels;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Groups;

/// <summary>
/// Some workers for the records of all partitions. Those of one key are worked on one after the other, in their order, by whichever
/// worker is free; a key whose records take long makes none wait but its own, until as many wait as may. Thread safe.
/// </summary>
internal sealed class KeyedWorkers : IAsyncDisposable
{
    // So many records for each worker are taken from their partitions, or as a rule a worker would find only keys that are taken.
    private const int WaitingPerWorkerMax = 32;

    private readonly Lock _gate = new();
    private readonly Dictionary<long, Queue<WorkItem>> _keys = [];
    private readonly Channel<WorkItem> _ready = Channel.CreateUnbounded<WorkItem>();
    private readonly SemaphoreSlim _room;
    private readonly Func<WorkItem, ProcessingSlot, Task> _work;
    private readonly Task[] _workers;

    /// <param name="count">How many work at the same time.</param>
    /// <param name="monitor">Watches the workers.</param>
    /// <param name="work">Does the work; does not throw.</param>
    public KeyedWorkers(int count, ProcessingMonitor monitor, Func<WorkItem, ProcessingSlot, Task> work)
    {
        _work = work;
        _room = new SemaphoreSlim(count * WaitingPerWorkerMax);
        _workers = [.. Enumerable.Range(0, count).Select(_ => Task.Run(() => RunAsync(monitor)))];
    }

    /// <summary>Adds a record behind those of its key; waits while there are as many as may be.</summary>
    public async Task AddAsync(WorkItem item, CancellationToken cancellationToken)
    {
        await _room.WaitAsync(cancellationToken).ConfigureAwait(false);
        if (KeyOf(item) is { } key)
        {
            lock (_gate)
            {
                if (_keys.TryGetValue(key, out var waiting))
                {
                    waiting.Enqueue(item);
                    return;
                }

                _keys.Add(key, new Queue<WorkItem>());
            }
        }

        _ready.Writer.TryWrite(item);
    }

    /// <summary>Waits until everything that was added is worked on.</summary>
    public async ValueTask DisposeAsync()
    {
        // A record whose output waits for its turn comes back to the workers.
        for (var taken = 0; taken < _workers.Length * WaitingPerWorkerMax; taken++)
        {
            await _room.WaitAsync().ConfigureAwait(false);
        }

        _ready.Writer.TryComplete();
        await Task.WhenAll(_workers).ConfigureAwait(false);
        _room.Dispose();
    }

    private async Task RunAsync(ProcessingMonitor monitor)
    {
        using var slot = monitor.Add();
        await foreach (var first in _ready.Reader.ReadAllAsync().ConfigureAwait(false))
        {
            for (var item = first; item is not null; item = TakeNext(item))
            {
                await _work(item, slot).ConfigureAwait(false);
                if (item.Waiting is { } waiting)
                {
                    // It keeps its key and its room. The earlier records may need this worker.
                    _ = ResumeAsync(item, waiting.Turn);
                    break;
                }

                _room.Release();
            }
        }
    }

    private async Task ResumeAsync(WorkItem item, Task turn)
    {
        await turn.ConfigureAwait(false);
        _ready.Writer.TryWrite(item);
    }

    /// <summary>The next record of the same key. None: the key is free.</summary>
    private WorkItem? TakeNext(WorkItem done)
    {
        if (KeyOf(done) is not { } key)
        {
            return null;
        }

        lock (_gate)
        {
            if (_keys[key].TryDequeue(out var next))
            {
                return next;
            }

            _keys.Remove(key);
            return null;
        }
    }

    /// <summary>A number for the key of a partition; two keys that share one are taken for one, which costs some time and nothing else.</summary>
    private static long? KeyOf(WorkItem item) => item.Record.Key is { } key
        ? ((long)item.Partition.Id.GetHashCode() << 32) | KeyHash.Compute(key.Span)
        : null;
}
