using ClusterLog.Broker.Partitions;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Queues;

/// <summary>
/// A receive that waits for records. While it does nothing else, a partition that appends some may ask for a lease in its name, which is
/// committed together with them (ADR 0029). Safe to use from any thread.
/// </summary>
internal sealed class ReceiveWaiter : FetchWaiter
{
    private volatile bool _isResting;
    private ReceiveWork? _lease;

    /// <summary>Whether a lease may be asked for in its name.</summary>
    public bool IsResting => _isResting && !IsDone;

    /// <summary>No partition has had anything. Whoever says so has to see to <see cref="LeaseOf"/> once it is woken.</summary>
    public void Rest() => _isResting = true;

    /// <summary>Wakes it for a lease, which the caller then has to propose; false where somebody else was first.</summary>
    public bool TryWakeFor(ReceiveWork lease) =>
        IsResting && Interlocked.CompareExchange(ref _lease, lease, null) is null && Wake(lease.Address.Group);

    /// <summary>The lease that it was woken for; null where it has to ask by itself.</summary>
    /// <param name="wokenBy">What <see cref="FetchWaiter.Woken"/> has given.</param>
    public ReceiveWork? LeaseOf(GroupId? wokenBy) => _lease is { } lease && lease.Address.Group == wokenBy ? lease : null;
}
