using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.State.Groups;

/// <summary>A group as clients are told of it. Given the metadata, topics carry ids and deleted topics are left out.</summary>
internal static class GroupDescription
{
    /// <summary>Its members by id, and its offsets by topic and partition.</summary>
    public static GroupDetails Of(ConsumerGroup group, MetadataSnapshot? metadata = null) => new(
        group.State,
        group.Epoch,
        [.. group.Members.Values.OrderBy(static member => member.Info.Id, StringComparer.Ordinal).Select(member => Describe(group, member))],
        [.. group.Topics.Values
            .OrderBy(static topic => topic.Name, StringComparer.Ordinal)
            .SelectMany(static topic => topic.Partitions)
            .Where(partition => partition.Offset != GroupPartition.NoOffset && IdOf(partition.Topic, metadata) is not null)
            .Select(partition => new GroupOffset(
                partition.Topic.Name, partition.Number, partition.Offset, partition.Note, partition.CommittedAt)
            {
                TopicId = IdOf(partition.Topic, metadata).GetValueOrDefault(),
            })])
    {
        IsPaused = group.IsPaused,
    };

    /// <summary>All that a member may consume.</summary>
    public static MemberAssignment AssignmentOf(Member member, MetadataSnapshot? metadata = null, HashSet<GroupPartition>? withheld = null) => new(
        member.Epoch,
        [.. InOrder(member)
            .Where(partition => partition.RevokedAt == 0 && withheld?.Contains(partition) != true && IdOf(partition.Topic, metadata) is not null)
            .Select(partition => new AssignedPartition(
                partition.Topic.Name, partition.Number, partition.GrantedAt, StartOf(partition))
            {
                TopicId = IdOf(partition.Topic, metadata).GetValueOrDefault(),
            })]);

    /// <summary>Null if the topic is deleted; empty without metadata that is recent enough to know it.</summary>
    public static Guid? IdOf(GroupTopic topic, MetadataSnapshot? metadata) =>
        metadata is null || topic.CreatedAt > (long)metadata.Version.Value ? Guid.Empty
        : metadata.Topics.TryGetValue(topic.Name, out var known) && (long)known.CreatedAt.Value == topic.CreatedAt ? known.Id
        : null;

    private static long StartOf(GroupPartition partition) =>
        partition.Offset == GroupPartition.NoOffset && partition.Number >= partition.Topic.FirstAdded ? AssignedPartition.FromStart : partition.Offset;

    private static GroupMember Describe(ConsumerGroup group, Member member) => new(
        member.Info.Id,
        member.Info.InstanceId,
        member.Info.ClientName,
        member.Info.Host,
        member.Info.Rack,
        member.Epoch,
        member.Info.SessionMs,
        member.Info.Subscription.Topics,
        member.Info.Subscription.Pattern,
        group.Classic?.AssignmentOf(member).Topics ?? ByTopic(InOrder(member).Where(static partition => partition.RevokedAt == 0)),
        ByTopic(InOrder(member).Where(static partition => partition.RevokedAt > 0)));

    private static IEnumerable<GroupPartition> InOrder(Member member) => member.Held
        .OrderBy(static partition => partition.Topic.Name, StringComparer.Ordinal)
        .ThenBy(static partition => partition.Number);

    private static IReadOnlyList<TopicPartitions> ByTopic(IEnumerable<GroupPartition> partitions) =>
    [
        .. partitions
            .GroupBy(static partition => partition.Topic.Name, static partition => partition.Number, StringComparer.Ordinal)
            .Select(static numbers => new TopicPartitions(numbers.Key, [.. numbers])),
    ];
}

internal sealed record GroupDetails(
    GroupState State, long Epoch, IReadOnlyList<GroupMember> Members, IReadOnlyList<GroupOffset> Offsets)
{
    public bool IsPaused { get; init; }

    public IReadOnlyList<GroupWait> Waits { get; init; } = [];
}

internal sealed record MemberAssignment(long MemberEpoch, IReadOnlyList<AssignedPartition> Assignment);
