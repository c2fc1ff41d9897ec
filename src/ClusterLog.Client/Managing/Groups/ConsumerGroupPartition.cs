using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>A consumer group's progress in one partition.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="MemberId">The member that it is assigned to; null if unassigned.</param>
/// <param name="CommittedOffset">The first offset that the group has not processed; null if none is committed.</param>
/// <param name="EarliestOffset">
/// The partition's first offset; null if it could not be queried or the topic was deleted.
/// </param>
/// <param name="LatestOffset">
/// The offset after the last committed record; null if it could not be queried or the topic was deleted.
/// </param>
public sealed record ConsumerGroupPartition(
    TopicPartition Partition, string? MemberId, Offset? CommittedOffset, Offset? EarliestOffset, Offset? LatestOffset)
{
    /// <summary>The metadata committed with the offset; empty if none.</summary>
    public string Metadata { get; init; } = string.Empty;

    /// <summary>When the offset was committed, by the coordinator's clock.</summary>
    public DateTimeOffset? CommittedAt { get; init; }

    /// <summary>
    /// The producer's timestamp of the oldest retained record that the group has not processed; null if there is none
    /// or it could not be read.
    /// </summary>
    public DateTimeOffset? OldestTimestamp { get; init; }

    /// <summary>The age of the oldest unprocessed record. Zero if the group has caught up; null if unknown.</summary>
    public TimeSpan? TimeLag { get; init; }

    /// <summary>
    /// How many records the group has not processed, without transaction markers and aborted records. Records that
    /// compaction has removed still count. Null if the group has committed nothing, or no leader answers.
    /// </summary>
    public long? Lag => CommittedOffset is { } committed && EarliestOffset is { } earliest && LatestOffset is { } latest
        ? CountedLag ?? Math.Max(0, latest.Value - Math.Max(committed.Value, earliest.Value))
        : null;

    /// <summary>The number of offsets that retention deleted before the group read them.</summary>
    public long Missed => CommittedOffset is { } committed && EarliestOffset is { } earliest
        ? Math.Max(0, earliest.Value - committed.Value)
        : 0;

    /// <summary>The <see cref="TopicDescription.Id"/> that the committed offset belongs to; empty if there is none, or it is unknown.</summary>
    public Guid TopicId { get; init; }

    /// <summary>Why a partition that a growth has added is not assigned yet; otherwise null.</summary>
    public ParentWait? Wait { get; init; }

    /// <summary>The lag as the leader counted it; null if the leader is too old to count.</summary>
    internal long? CountedLag { get; init; }
}
