using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>
/// A snapshot of a partition assigned to a <see cref="GroupConsumer"/> and the consumer's progress in it.
/// </summary>
/// <param name="Partition">The partition.</param>
/// <param name="Epoch">
/// The assignment's epoch, which is higher than that of any previous owner. Use it as a fencing token: an external
/// system that stores each partition's highest epoch and rejects writes with a lower one is safe from zombie consumers,
/// which keep running after their session has expired.
/// </param>
public sealed record AssignedPartition(TopicPartition Partition, long Epoch)
{
    /// <summary>The offset of the next record to deliver; null until the start position is resolved.</summary>
    public Offset? Position { get; init; }

    /// <summary>
    /// The offset last committed by this consumer or a previous owner, which is that of the first unprocessed record;
    /// null if there is none.
    /// </summary>
    public Offset? CommittedOffset { get; init; }

    /// <summary>
    /// The offset after the partition's last committed record, as of the leader's latest response; null before the
    /// first response.
    /// </summary>
    public Offset? HighWatermark { get; init; }

    /// <summary>Whether it is paused, see <see cref="GroupConsumer.Pause"/>.</summary>
    public bool IsPaused { get; init; }

    /// <summary>
    /// The number of readable records not yet delivered to the application; null until it is known. Counts up to the
    /// first open transaction. Transaction markers and aborted records count only until they are fetched, so the lag is
    /// 0 once everything is read.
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
