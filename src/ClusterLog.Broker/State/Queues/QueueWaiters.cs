using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// Receives that have found nothing in one queue. Each was told when a record comes back there, and looks again by then; it has to be
/// woken for whatever is ready sooner. Owned by the shard of the group.
/// </summary>
/// <param name="group">The partition's group.</param>
internal sealed class QueueWaiters(GroupId group)
{
    private const int CountBeforePruningMin = 16;

    private readonly List<(ReceiveWaiter Waiter, ReceiveWork Asked, long ToldDueAt)> _waiting = [];
    private int _countBeforePruning = CountBeforePruningMin;

    // Of all that wait, and perhaps of some that have gone.
    private long _latestTold = long.MinValue;

    /// <summary>Whether nobody waits.</summary>
    public bool IsEmpty => _waiting.Count == 0;

    /// <summary>How many receives are waiting now.</summary>
    public int Count => _waiting.Count(static one => !one.Waiter.IsDone);

    /// <summary>How many consumers compete for the queue, whether they wait or not. Somebody must be waiting.</summary>
    public int Consumers => _waiting[^1].Asked.Consumers?.Value ?? 1;

    /// <summary>Adds someone who waits.</summary>
    /// <param name="asked">What they have asked for in vain.</param>
    /// <param name="toldDueAt">When they look again by themselves, in Unix milliseconds; <see cref="long.MaxValue"/> for never.</param>
    public void Add(ReceiveWaiter waiter, ReceiveWork asked, long toldDueAt)
    {
        if (_waiting.Count >= _countBeforePruning)
        {
            // Only when the list has doubled, as in Partition.AddWait.
            Prune();
            _countBeforePruning = Math.Max(CountBeforePruningMin, 2 * _waiting.Count);
        }

        _waiting.Add((waiter, asked, toldDueAt));
        _latestTold = Math.Max(_latestTold, toldDueAt);
    }

    /// <summary>So many records are ready: wakes as many, those first that have waited for longest.</summary>
    public void Wake(long count)
    {
        var passed = 0;
        for (; passed < _waiting.Count && count > 0; passed++)
        {
            // Who has gone meanwhile, or was woken elsewhere, does not come for it.
            count -= _waiting[passed].Waiter.Wake(group) ? 1 : 0;
        }

        _waiting.RemoveRange(0, passed);
    }

    /// <summary>Records were appended: asks for them in the name of those that rest, and have waited for longest.</summary>
    /// <param name="count">How many.</param>
    /// <param name="share">The most for each.</param>
    /// <param name="recordBytes">The size of each, about.</param>
    /// <param name="nowMilliseconds">On the shard's clock.</param>
    /// <param name="requests">Gets what has to be proposed.</param>
    public void Lease(long count, long share, long recordBytes, long nowMilliseconds, Queue<QueueWork> requests)
    {
        for (var i = 0; i < _waiting.Count && count > 0; i++)
        {
            var (waiter, asked, _) = _waiting[i];
            var room = (int)Math.Min(asked.RoomFor(recordBytes), share);
            if (waiter.IsResting && asked.Again(room, nowMilliseconds) is var lease && waiter.TryWakeFor(lease))
            {
                requests.Enqueue(lease);
                count -= room;
            }
        }

        var firstLeft = _waiting.FindIndex(static one => !one.Waiter.IsDone);
        _waiting.RemoveRange(0, firstLeft < 0 ? _waiting.Count : firstLeft);
    }

    /// <summary>A record comes back at a time: wakes those who would look later than that.</summary>
    /// <param name="dueAt">In Unix milliseconds.</param>
    public void WakeForDue(long dueAt)
    {
        if (dueAt >= _latestTold)
        {
            return;
        }

        foreach (var (waiter, _, toldDueAt) in _waiting)
        {
            if (toldDueAt > dueAt)
            {
                waiter.Wake(group);
            }
        }

        Prune();
        _latestTold = dueAt;
    }

    /// <summary>Forgets those that were woken or have gone.</summary>
    public void Prune() => _waiting.RemoveAll(static gone => gone.Waiter.IsDone);

    /// <summary>Nobody knows what comes next: all look again.</summary>
    public void WakeAll() => Wake(long.MaxValue);
}
