using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>How far a consumer group has come in a partition.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="MemberId">The member that has it; null: none.</param>
/// <param name="CommittedOffset">The first offset that the group has not processed; null: it has committed none.</param>
/// <param name="EarliestOffset">
/// The first offset that the partition holds; null if no one who knows could be asked, or the topic is gone.
/// </param>
/// <param name="LatestOffset">The offset after its last committed record; null likewise.</param>
public sealed record ConsumerGroupPartition(
    TopicPartition Partition, string? MemberId, Offset? CommittedOffset, Offset? EarliestOffset, Offset? LatestOffset)
{
    /// <summary>The note that came with the committed offset; empty: none.</summary>
    public string Metadata { get; init; } = string.Empty;

    /// <summary>When the offset was committed, by the coordinator's clock.</summary>
    public DateTimeOffset? CommittedAt { get; init; }

    /// <summary>
    /// The time of the oldest record that the partition holds and the group has not processed, as its producer gave it;
    /// null: there is none, or it could not be read.
    /// </summary>
    public DateTimeOffset? OldestTimestamp { get; init; }

    /// <summary>
    /// How old that record is: how far the group is behind in time. Zero where it has processed all; null if not known.
    /// </summary>
    public TimeSpan? TimeLag { get; init; }

    /// <summary>
    /// How many records the group has not processed, without transaction markers and aborted records. Records that
    /// compaction has removed still count. Null if the group has committed nothing, or no leader answers.
    /// </summary>
    public long? Lag => CommittedOffset is { } committed && EarliestOffset is { } earliest && LatestOffset is { } latest
        ? CountedLag ?? Math.Max(0, latest.Value - Math.Max(committed.Value, earliest.Value))
        : null;

    /// <summary>How many offsets retention has deleted before the group came to them.</summary>
    public long Missed => CommittedOffset is { } committed && EarliestOffset is { } earliest
        ? Math.Max(0, earliest.Value - committed.Value)
        : 0;

    /// <summary>The <see cref="TopicDescription.Id"/> that the committed offset belongs to; empty if there is none, or it is unknown.</summary>
    public Guid TopicId { get; init; }

    /// <summary>The lag as the leader counted it; null if the leader is too old to count.</summary>
    internal long? CountedLag { get; init; }
}
