using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Groups;

/// <summary>How far a group has come in a partition, in a <see cref="CommitCommand"/>.</summary>
/// <param name="Topic">The topic's name.</param>
/// <param name="CreatedAt">The metadata entry that created the topic, so that another one of its name does not get the offset.</param>
/// <param name="Partition">The partition's number.</param>
/// <param name="Epoch">That of the member's grant; of no meaning from outside.</param>
/// <param name="Offset">The first offset that is not processed.</param>
/// <param name="Note">The client's own.</param>
/// <param name="LeaderEpoch">The leader epoch of the last processed record, from Kafka clients.</param>
[WireRecord]
internal readonly partial record struct CommittedOffset(
    string Topic,
    long CreatedAt,
    [WireField(Min = 0)] int Partition,
    long Epoch,
    [WireField(Min = GroupPartition.NoOffset)] long Offset,
    string Note,
    [WireOptional(When = nameof(CommittedOffset.HasLeaderEpoch))]
    int LeaderEpoch = GroupPartition.NoLeaderEpoch)
{
    public bool HasLeaderEpoch => LeaderEpoch >= 0;

    /// <summary>Whether it would skip records if it came from an earlier topic of this name. Offset 0 cannot.</summary>
    public bool CanSkipRecords => Offset > 0;
}
