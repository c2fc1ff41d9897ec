using ClusterLog.Broker.Threads;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Partitions;

/// <summary>One request that waits for records in any of its partitions. Safe to use from any thread.</summary>
internal class FetchWaiter
{
    private readonly Promise<GroupId?> _woken = new();

    /// <summary>
    /// Completes when there may be something new to read: with the group that has woken this waiter alone for it, or with null.
    /// </summary>
    public Task<GroupId?> Woken => _woken.Task;

    /// <summary>True once woken or given up: whoever still lists it may drop it.</summary>
    public bool IsDone => _woken.IsGiven;

    /// <summary>Wakes it, or gives it up.</summary>
    /// <param name="by">Who has something for it, where that is to be fetched by one alone.</param>
    /// <returns>False where it was woken before.</returns>
    public bool Wake(GroupId? by = null) => _woken.TryGive(by);
}
