using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Threads;

namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// A receive that waits for records. While it does nothing else, a partition that appends some may ask for a lease in its name, which is
/// committed together with them (ADR 0029). Safe to use from any thread.
/// </summary>
internal sealed class ReceiveWaiter
{
    private readonly Promise<GroupId?> _woken = new();
    private volatile bool _isResting;
    private ReceiveWork? _lease;

    /// <summary>
    /// Completes when there may be something new to receive: with the group that has woken this waiter alone for it, or with null.
    /// </summary>
    public Task<GroupId?> Woken => _woken.Task;

    /// <summary>True once woken or given up: whoever still lists it may drop it.</summary>
    public bool IsDone => _woken.IsGiven;

    /// <summary>Whether a lease may be asked for in its name.</summary>
    public bool IsResting => _isResting && !IsDone;

    /// <summary>No partition has had anything. Whoever says so has to see to <see cref="LeaseOf"/> once it is woken.</summary>
    public void Rest() => _isResting = true;

    /// <summary>Wakes it, or gives it up.</summary>
    /// <param name="by">Who has something for it, where that is to be fetched by one alone.</param>
    /// <returns>False where it was woken before.</returns>
    public bool Wake(GroupId? by = null) => _woken.TryGive(by);

    /// <summary>Wakes it when the token is cancelled.</summary>
    public CancellationTokenRegistration WakeOn(CancellationToken cancellationToken) =>
        cancellationToken.UnsafeRegister(static waiter => ((ReceiveWaiter)waiter!).Wake(), this);

    /// <summary>Wakes it for a lease, which the caller then has to propose; false where somebody else was first.</summary>
    public bool TryWakeFor(ReceiveWork lease) =>
        IsResting && Interlocked.CompareExchange(ref _lease, lease, null) is null && Wake(lease.Address.Group);

    /// <summary>The lease that it was woken for; null where it has to ask by itself.</summary>
    /// <param name="wokenBy">What <see cref="Woken"/> has given.</param>
    public ReceiveWork? LeaseOf(GroupId? wokenBy) => _lease is { } lease && lease.Address.Group == wokenBy ? lease : null;
}
