namespace ClusterLog.Broker.State.Queues.Sorting;

/// <summary>What was read for a <see cref="SortTask"/>.</summary>
/// <param name="End">One past the last record that was looked at.</param>
/// <param name="Records">Those that are the subscription's business, by offset.</param>
internal sealed record SortRead(long End, IReadOnlyList<SortedRecord> Records);
