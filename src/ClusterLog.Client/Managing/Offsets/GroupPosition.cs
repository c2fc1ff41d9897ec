using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>The position at which a consumer group resumes in a partition.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Position">
/// An offset in the partition's range or just after its last record, a time, earliest or latest.
/// </param>
/// <param name="Metadata">Metadata to store with the offset, up to 4,096 bytes.</param>
public sealed record GroupPosition(TopicPartition Partition, StartPosition Position, string Metadata = "")
{
    /// <summary>
    /// The <see cref="TopicDescription.Id"/> that the topic must have; a mismatch fails with
    /// <see cref="ErrorCode.TopicRecreated"/>. By default, any id is accepted.
    /// </summary>
    public Guid TopicId { get; init; }

    /// <summary>The unique id that the cluster must have, which a recovery changes; 0 for any.</summary>
    internal long ClusterId { get; init; }
}
