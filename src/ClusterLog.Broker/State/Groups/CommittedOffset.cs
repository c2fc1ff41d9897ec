namespace ClusterLog.Broker.State.Groups;

/// <summary>How far a group has come in a partition, in a <see cref="CommitCommand"/>.</summary>
/// <param name="Topic">The topic's name.</param>
/// <param name="CreatedAt">The metadata entry that created the topic, so that another one of its name does not get the offset.</param>
/// <param name="Partition">The partition's number.</param>
/// <param name="Epoch">That of the member's grant; of no meaning from outside.</param>
/// <param name="Offset">The first offset that is not processed.</param>
/// <param name="Note">The client's own.</param>
/// <param name="LeaderEpoch">The leader epoch of the last processed record, from Kafka clients.</param>
internal readonly record struct CommittedOffset(
    string Topic, long CreatedAt, int Partition, long Epoch, long Offset, string Note, int LeaderEpoch = GroupPartition.NoLeaderEpoch);
