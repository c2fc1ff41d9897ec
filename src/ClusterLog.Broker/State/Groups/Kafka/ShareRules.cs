using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Groups.Kafka;

/// <summary>Keeps a group id to one type: a share group, or a group with offsets. Pure.</summary>
internal static class ShareRules
{
    /// <summary>Part of the replicated state machine.</summary>
    public static GroupResult? RefuseOtherType(ConsumerGroup? group, GroupCommand command) => group switch
    {
        { IsShare: false } when IsShareJoin(command) => NotShare(group.Name),
        { IsShare: true } when NeedsOffsets(command) => IsShare(group.Name, command),
        _ => null,
    };

    /// <summary>After a restore or a long pause, a share group exists only through its subscriptions.</summary>
    public static GroupResult? RefuseOtherType(GroupTable table, GroupCommand command, MetadataSnapshot metadata)
    {
        var name = GroupTable.NameOf(command);
        var isDormantShareGroup = NeedsOffsets(command)
            && !table.Groups.ContainsKey(name)
            && ShareSubscriptions.OwnedBy(metadata, name).Any();
        return isDormantShareGroup ? IsShare(name, command) : null;
    }

    public static GroupResult NotShare(string group) =>
        new(ErrorCode.InvalidArgument, $"Group '{group}' is not a share group.", GroupError.GroupNotFound);

    private static GroupResult IsShare(string group, GroupCommand command) => new(
        ErrorCode.InvalidArgument,
        $"Group '{group}' is a share group. Use another id, or delete the group first.",
        command is KafkaJoinCommand { Member.Kafka: ClassicMember }
            ? GroupError.InconsistentProtocol
            : GroupError.GroupNotFound);

    private static bool IsShareJoin(GroupCommand command) => command is KafkaJoinCommand { Member.Kafka: ShareMember };

    private static bool NeedsOffsets(GroupCommand command) =>
        command is JoinCommand or CommitCommand or CopyOffsetsCommand or KafkaGroupCommand && !IsShareJoin(command);
}
