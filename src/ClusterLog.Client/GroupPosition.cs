using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>Where a consumer group is to go on in a partition.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Position">The place: an offset that the partition holds or the one after its last, a time, or an end.</param>
/// <param name="Metadata">A note that is kept with the offset, up to 4,096 bytes.</param>
public sealed record GroupPosition(TopicPartition Partition, StartPosition Position, string Metadata = "")
{
    /// <summary>The <see cref="TopicDescription.Id"/> that the topic must have, or else <see cref="ErrorCode.TopicRecreated"/>. Default: any.</summary>
    public Guid TopicId { get; init; }

    /// <summary>The unique id that the cluster must have, which a recovery changes; 0 for any.</summary>
    internal long ClusterId { get; init; }
}
