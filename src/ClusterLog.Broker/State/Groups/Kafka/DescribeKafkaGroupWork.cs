using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Groups.Kafka;

/// <summary>Describes a group of any protocol for Kafka clients.</summary>
internal sealed class DescribeKafkaGroupWork(PartitionInfo coordinator, string name) : ReadGroupWork<KafkaGroupDetails>(coordinator, name)
{
    protected override void ReadMissing(MetadataSnapshot metadata)
    {
        if (ShareSubscriptions.OwnedBy(metadata, Name).Any())
        {
            Complete(new(KafkaGroupSummary.OfShare(Name, GroupState.Empty), string.Empty, Epoch: 0, PlanEpoch: 0, []));
        }
        else
        {
            base.ReadMissing(metadata);
        }
    }

    protected override void Read(ConsumerGroup group, MetadataSnapshot metadata)
    {
        var targets = group.Topics.Values.SelectMany(static topic => topic.Partitions).ToLookup(static partition => partition.Target);
        Complete(new(
            KafkaGroupSummary.Of(group),
            group.Classic?.Protocol ?? ServerAssignors.Of(group),
            group.ChangedAt,
            group.PlannedAt,
            [.. group.Members.Values.OrderBy(static member => member.Number).Select(member => new KafkaMemberDetails(
                member.Info,
                member.JoinedAt > 0 ? member.JoinedAt : member.Epoch,
                group.Classic?.AssignmentOf(member).Bytes ?? [],
                AssignedTopic.Of(member.Held.Where(static partition => partition.RevokedAt == 0), metadata),
                AssignedTopic.Of(targets[member], metadata)))]));
    }
}

/// <summary>The phase is null for a server-assigned group. One that never had members counts as classic, as in Kafka.</summary>
internal sealed record KafkaGroupSummary(string Name, string ProtocolType, ClassicPhase? Phase, GroupState State, bool IsPlanned)
{
    public bool IsShare { get; private init; }

    public static KafkaGroupSummary OfShare(string name, GroupState state) =>
        new(name, "share", Phase: null, state, IsPlanned: true) { IsShare = true };

    public static KafkaGroupSummary Of(ConsumerGroup group) =>
        group.IsShare ? OfShare(group.Name, group.State)
        : group.Epoch == 0 ? new(group.Name, string.Empty, ClassicPhase.Empty, group.State, group.IsPlanned)
        : new(group.Name, group.Classic?.ProtocolType ?? ClassicGroup.ConsumerType, group.Classic?.Phase, group.State, group.IsPlanned);
}

internal sealed record KafkaGroupDetails(KafkaGroupSummary Summary, string Protocol, long Epoch, long PlanEpoch, KafkaMemberDetails[] Members);

internal sealed record KafkaMemberDetails(MemberInfo Info, long Epoch, byte[] ClassicAssignment, AssignedTopic[] Assigned, AssignedTopic[] Target);
