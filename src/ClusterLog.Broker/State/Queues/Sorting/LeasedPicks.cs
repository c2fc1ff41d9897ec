namespace ClusterLog.Broker.State.Queues.Sorting;

/// <summary>Records that a lease is to take, and the backlog that has to hear what became of them.</summary>
internal sealed record LeasedPicks(Backlog Backlog, IReadOnlyList<QueuePick> Picks);
