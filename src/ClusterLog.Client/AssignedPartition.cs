using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>A partition that a <see cref="GroupConsumer"/> has, and how far it is there, at one moment.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Epoch">
/// The epoch of its grant, higher than that of any consumer which had it before: a fencing token. A system that keeps the highest
/// epoch it has seen of a partition, and refuses writes with a lower one, is safe from consumers that were taken for dead and are not.
/// </param>
public sealed record AssignedPartition(TopicPartition Partition, long Epoch)
{
    /// <summary>The offset of the record that is handed out next; null until it is known where to begin.</summary>
    public Offset? Position { get; init; }

    /// <summary>The last offset that was committed, by this consumer or before it: the first record not processed; null = none.</summary>
    public Offset? CommittedOffset { get; init; }

    /// <summary>One past the last committed record of the partition, as of the last answer of its leader; null until there was one.</summary>
    public Offset? HighWatermark { get; init; }

    /// <summary>Whether it is paused, see <see cref="GroupConsumer.Pause"/>.</summary>
    public bool IsPaused { get; init; }

    /// <summary>
    /// Records that can be read and are not yet handed out; null until that is known. It ends at an open transaction.
    /// Transaction markers and aborted records count only until they are fetched, so it is 0 once all is read.
    /// </summary>
    public long? Lag => HighWatermark is { } end && Position is { } next
        ? Math.Max(0, end - next - Uncounted)
        : null;

    /// <summary>The <see cref="TopicDescription.Id"/> that its offsets and epoch belong to. Empty if brokers are too old to send ids.</summary>
    public Guid TopicId { get; init; }

    /// <summary>The cluster's unique id, which a recovery from a lost majority changes; 0 if unknown.</summary>
    internal long ClusterId { get; init; }

    /// <summary>How many offsets from the position to the high watermark are no lag.</summary>
    internal long Uncounted { get; init; }
}
