using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Threads;

namespace ClusterLog.Replication.Shards;

/// <summary>
/// All shards of a broker: finds the shard of a group (by the group's id, for good), passes on what the peers say, and
/// makes the shards tick. The metadata group has a shard of its own, so it never waits behind partitions.
/// </summary>
internal sealed class ShardSet : IShardSet, IAsyncDisposable
{
    private readonly ShardLoop[] _loops;
    private readonly TickGate[] _gates;
    private readonly TickTimer _timer;
    private readonly CancellationTokenSource _stopping = new();
    private Task _ticking = Task.CompletedTask;

    /// <summary>Starts the given number of shards for partitions, and one for the metadata.</summary>
    public ShardSet(int shards, TimeSpan tick, ShardServices services, Action<Exception> onFailed)
    {
        Services = services;
        _timer = new TickTimer(tick, services.Time, IsResting);
        _loops = [.. Enumerable.Range(0, shards + 1).Select(id =>
            new ShardLoop(new Shard(id, services, new ShardInbox()), _timer.Wake, onFailed, services.Logger))];
        _gates = [.. _loops.Select(loop => new TickGate(loop.Shard.Inbox, services.Raft.ElectionTicks))];
    }

    public ShardServices Services { get; }

    public int Count => _loops.Length;

    /// <summary>The shard that a group belongs to, for good.</summary>
    public int IndexOf(GroupId group) =>
        group == GroupId.Metadata ? 0 : 1 + (int)(group.Value % (ulong)(_loops.Length - 1));

    public void StartTicking() => _ticking = Task.Run(TickAsync);

    /// <inheritdoc/>
    public bool Post(GroupId group, IShardWork work) => InboxOf(group).Post(work);

    /// <summary>Posts a peer's message to the shard of its group; dropped once the broker has stopped its shards.</summary>
    public void Deliver(GroupId group, RaftMessage message) => InboxOf(group).Post(new MessageWork(group, message));

    public void PostToAll(IShardWork work)
    {
        foreach (var loop in _loops)
        {
            loop.Shard.Inbox.Post(work);
        }
    }

    /// <summary>Asks every shard.</summary>
    public async Task<IReadOnlyList<T>> AskAllAsync<T>(Func<Shard, T> question)
    {
        var works = _loops.Select(loop =>
        {
            var work = new AskWork<T>(question);
            if (!loop.Shard.Inbox.Post(work))
            {
                work.Abandon();
            }

            return work.Answer;
        });
        return await Task.WhenAll(works);
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _ticking;
        foreach (var loop in _loops)
        {
            await loop.DisposeAsync();
        }

        _timer.Dispose();
        _stopping.Dispose();
    }

    private bool IsResting() => Array.TrueForAll(_loops, static loop => loop.IsResting);

    private ShardInbox InboxOf(GroupId group) => _loops[IndexOf(group)].Shard.Inbox;

    // Shards that rest take their turns on this thread, one after the other.
    private void Tick(TickWork work)
    {
        foreach (var gate in _gates)
        {
            using var turn = FollowUps.Begin();
            gate.Post(work);
        }
    }

    private async Task TickAsync()
    {
        try
        {
            while (true)
            {
                Tick(await _timer.NextAsync(_stopping.Token));
            }
        }
        catch (OperationCanceledException)
        {
            // The broker stops.
        }
    }
}
