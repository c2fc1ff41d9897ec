using System.Runtime.CompilerServices;
using ClusterLog.Broker.State.Groups.Growth;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Groups;

/// <summary>
/// Pauses a group by taking its members' partitions in an ordinary rebalance, because a fetch names no group. Part of
/// the replicated state machine.
/// </summary>
internal static class PauseRules
{
    /// <summary>Members that use these give up all partitions before they join.</summary>
    private static readonly string[] EagerAssignors = ["range", "roundrobin", "sticky"];

    /// <summary>A group on a grown topic asks about every member at each change.</summary>
    private static readonly ConditionalWeakTable<ClassicProtocol, object> Verdicts = [];

    /// <summary>Version 0 of the consumer protocol's assignment, without topics or user data.</summary>
    public static ClassicAssignment EmptyAssignment { get; } = new([0, 0, 0, 0, 0, 0, 0, 0, 0, 0], []);

    public static GroupResult Apply(GroupTable table, PauseCommand command, long index)
    {
        if (!table.Groups.TryGetValue(command.Group, out var group))
        {
            return GroupTable.Unknown(command.Group);
        }

        if (group.IsPaused == command.IsPaused)
        {
            return GroupResult.Done;
        }

        if (command.IsPaused && FindObstacle(group) is { } obstacle)
        {
            return new(ErrorCode.InvalidArgument, $"Group '{group.Name}' cannot be paused: {obstacle}.");
        }

        // The pause takes effect even if a limit refuses these offsets.
        new StartOffsetsCommand(group.Name, command.At, command.Limits, command.Starts).ApplyTo(table);
        (group.IsPaused, group.UsedAt) = (command.IsPaused, command.At);
        group.Advance(index);
        group.Classic?.Reassign(index);
        return GroupResult.Done;
    }

    /// <summary>Refuses offsets that an open transaction of a member would overwrite when it commits.</summary>
    public static GroupResult? RefuseReset(GroupTable table, ConsumerGroup? group, IEnumerable<CommittedOffset> offsets)
    {
        static (string, int) PartitionOf(CommittedOffset offset) => (offset.Topic, offset.Partition);

        return group is { IsPaused: true }
            && table.PendingOf(group.Name).IntersectBy(offsets.Select(PartitionOf), PartitionOf).Any()
                ? new(
                    ErrorCode.GroupNotEmpty,
                    $"Group '{group.Name}' has offsets in an open transaction. Wait until it ends, or abort it.")
                : null;
    }

    /// <summary>Keeps out a member that would fail on an empty assignment. Clients retry this error.</summary>
    public static GroupResult? RefuseJoin(ConsumerGroup? group, MemberInfo joiner) =>
        group is { IsPaused: true } && !IsStandard(joiner)
            ? new(ErrorCode.LeaderNotAvailable, $"Group '{group.Name}' is paused. This member can join on resume.")
            : null;

    /// <summary>
    /// Whether a classic member still owned partitions at its last join. It commits and revokes them after it has got
    /// its empty assignment, and then joins again.
    /// </summary>
    public static bool HasCooperativeOwners(ConsumerGroup group) =>
        group.Classic is { } classic
        && !EagerAssignors.Contains(classic.Protocol)
        && group.Members.Values.Any(static member =>
            ClassicMetadata.Of(ClassicMember.Of(member)) is { Partitions.Count: > 0 });

    private static string? FindObstacle(ConsumerGroup group) =>
        group.IsShare ? "it is a share group without subscriptions of its own. Pause the subscription that it consumes"
        : group.Members.Values.All(static member => IsStandard(member.Info)) ? null
        : "its members exchange assignments in a format of their own, as Kafka Streams and Kafka Connect do, and would "
            + "fail on an empty one. Pause or stop the application instead";

    /// <summary>Whether the member accepts an assignment that its leader did not compute.</summary>
    public static bool IsStandard(MemberInfo member) =>
        member.Kafka is not ClassicMember classic
        || (classic.ProtocolType == ClassicGroup.ConsumerType && classic.Protocols.All(IsStandard));

    private static bool IsStandard(ClassicProtocol protocol) =>
        (bool)Verdicts.GetOrAdd(protocol, static one =>
            ClassicMetadata.ReadSubscription(one.Metadata) is { } subscription
            && (!subscription.HasUserData || GroupMigration.StandardAssignors.Contains(one.Name)));
}
