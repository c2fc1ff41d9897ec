using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>The result of cancelling or rescheduling a delayed record.</summary>
public sealed class DelayResult
{
    internal DelayResult(DelayOutcome outcome, bool isInTime, TopicPartition? partition, Offset? offset)
    {
        Outcome = outcome;
        IsInTime = isInTime;
        Partition = partition;
        Offset = offset;
    }

    /// <summary>What has become of the record; of the newest one, if several have the message id.</summary>
    public DelayOutcome Outcome { get; }

    /// <summary>Whether the call had its effect. False for a reschedule of a record that is cancelled.</summary>
    public bool IsInTime { get; }

    /// <summary>The record's partition; null if it was not found.</summary>
    public TopicPartition? Partition { get; }

    /// <summary>The record's offset; null if it was not found.</summary>
    public Offset? Offset { get; }
}
