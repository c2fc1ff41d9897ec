namespace ClusterLog.Client.Groups;

/// <summary>A record on its way to its handler.</summary>
/// <param name="Partition">Where it is from.</param>
/// <param name="Records">What keeps what becomes of it; null for a redriven record.</param>
/// <param name="Record">The record.</param>
/// <param name="CancellationToken">What the handler gets.</param>
internal sealed record WorkItem(
    GroupPartition Partition, OpenRecords? Records, ConsumedRecord Record, CancellationToken CancellationToken)
{
    /// <summary>Why the record cannot be decoded; it then bypasses the handler.</summary>
    public ClusterLogException? DecodingError { get; init; }

    /// <summary>For a redriven record: gets whether it was processed.</summary>
    public TaskCompletionSource<bool>? Outcome { get; init; }
}
