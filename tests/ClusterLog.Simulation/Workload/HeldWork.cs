using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Simulation.Invariants;

namespace ClusterLog.Simulation.Workload;

/// <summary>Records that a worker has, or had.</summary>
internal sealed class HeldWork(QueueHistory history, QueueLease lease)
{
    /// <summary>That of the queue that they are of.</summary>
    public QueueHistory History => history;

    public QueueLease Lease => lease;

    /// <summary>The token as the client was given it.</summary>
    public ulong ClientToken { get; init; }

    /// <summary>When it is to be settled.</summary>
    public long DueAt { get; set; }

    /// <summary>How. The same again, as long as nobody knows whether it is.</summary>
    public SettleVerb Verb { get; set; }

    /// <summary>The request that settles it, while one is under way.</summary>
    public SettleCall? Attempt { get; set; }
}
