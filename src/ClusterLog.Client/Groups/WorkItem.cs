using ClusterLog.Client.Records;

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

    /// <summary>For a redriven record: its delivery from the group's queue.</summary>
    public RedriveLease? Redrive { get; init; }

    /// <summary>Set while the record's handler has succeeded, and its output waits for earlier records.</summary>
    public WaitingOutput? Waiting { get; set; }
}

/// <param name="Attempt">The attempt that made the output.</param>
/// <param name="Turn">Completes when the record is to be worked on again.</param>
internal sealed record WaitingOutput(HandlerOutput Output, int Attempt, Task Turn);

internal sealed record RedriveLease(Worker Worker, LeasedRecord Lease)
{
    /// <summary>Whether a transaction has acknowledged it, or may have.</summary>
    public bool IsSettled { get; set; }
}
