namespace ClusterLog.Broker.State.Queues;

/// <summary>Records of a partition that wait for something: for a worker, or to be deleted.</summary>
/// <param name="Count">How many.</param>
/// <param name="First">The lowest offset among them; where there are none, that of the next one.</param>
internal readonly record struct WaitingRecords(long Count, long First);
