using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.State.Groups;

/// <summary>What the coordinators of one broker share. Everything in it is safe to use from any thread.</summary>
internal sealed class GroupServices
{
    /// <summary>What a plan holds beside its topics: itself, and for each member.</summary>
    private const int PlanHeaderBytes = 1_024;
    private const int MemberBytes = 9;

    /// <summary>The newest metadata that this broker knows.</summary>
    public required Func<MetadataSnapshot> Metadata { get; init; }

    public required GroupOptions Options { get; init; }

    /// <summary>The most bytes of a coordinator's state: it has to fit into one message between brokers.</summary>
    public required long StateBytesMax { get; init; }

    /// <summary>The most bytes of an entry: more than those of a produce request the log is not made for.</summary>
    public required int CommandBytesMax { get; init; }

    /// <summary>Those that this broker has replicas of.</summary>
    public CoordinatorTable Coordinators { get; } = new();

    /// <summary>
    /// What a coordinator may hold while this broker leads it. Half of its bytes are left to the partitions that its members get.
    /// </summary>
    public GroupLimits Limits => new(Options.GroupsMax, Options.MembersMax, Options.OffsetsMax, StateBytesMax / 2);

    /// <summary>How large a group's plan may be.</summary>
    /// <param name="stateBytes">What all groups of its coordinator take.</param>
    public PlanRoom RoomFor(ConsumerGroup group, long stateBytes)
    {
        var consumed = group.Topics.Values.Sum(static topic => topic.PlannedCount);
        var more = Math.Max(0, StateBytesMax - stateBytes) / GroupSizes.Partition;
        return new PlanRoom(
            (int)Math.Min(Options.OffsetsMax, consumed + more),
            CommandBytesMax - PlanHeaderBytes - ((long)MemberBytes * group.Members.Count));
    }
}
