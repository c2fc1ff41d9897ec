using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Groups.Kafka;

/// <summary>Reads a group's offsets in the given topics, or in all if null. A KIP-848 member that names itself is fenced.</summary>
internal sealed class FetchOffsetsWork(PartitionInfo coordinator, string name, MemberClaim claim, IReadOnlySet<string>? topics)
    : ReadGroupWork<CommittedOffset[]>(coordinator, name)
{
    /// <summary>Selects the partitions for which an open transaction fails the read.</summary>
    public Func<CommittedOffset, bool>? MustBeStable { get; init; }

    protected override void Read(ConsumerGroup group, MetadataSnapshot metadata)
    {
        if (group.Classic is null && claim is { Generation: > 0, MemberId.Length: > 0 } && RefuseMember(group) is { } refusal)
        {
            Refuse(refusal);
            return;
        }

        if (MustBeStable is not null && Machine!.PendingOf(group.Name).Any(MustBeStable))
        {
            Refuse(new(ErrorCode.TooManyRequests, $"An open transaction has offsets of group '{group.Name}'.", GroupError.UnstableOffsets));
            return;
        }

        Complete([.. group.Topics.Values
            .Where(topic => topics?.Contains(topic.Name) != false && GroupDescription.IdOf(topic, metadata) is not null)
            .OrderBy(static topic => topic.Name, StringComparer.Ordinal)
            .SelectMany(static topic => topic.Partitions)
            .Where(static partition => partition.Offset != GroupPartition.NoOffset)
            .Select(one => Describe(one, metadata))
            .Concat(Machine!.Gate.StartsOf(group).Where(start => topics?.Contains(start.Topic) != false))]);
    }

    private static CommittedOffset Describe(GroupPartition partition, MetadataSnapshot metadata)
    {
        // A restored offset is valid here, but the epoch of its original topic would make the consumer start again.
        var topic = partition.Topic;
        var isForeign = metadata.Topics.GetValueOrDefault(topic.Name)?.Epochs.Excludes(partition.LeaderEpoch) == true;
        var leaderEpoch = isForeign ? GroupPartition.NoLeaderEpoch : partition.LeaderEpoch;
        return new(
            topic.Name, topic.CreatedAt, partition.Number, Epoch: 0, partition.Offset, partition.Note, leaderEpoch);
    }

    private GroupResult? RefuseMember(ConsumerGroup group) =>
        KafkaRules.RefuseMember(group, claim.MemberId, claim.InstanceId)
        ?? (ConsumerMember.Widen(claim.Generation, group.Members[claim.MemberId]) is null ? new(ErrorCode.StaleEpoch, "The member epoch is stale.") : null);
}
