using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Groups;

/// <summary>Has a command applied that needs nothing but what was asked for.</summary>
/// <param name="coordinator">The group's coordinator.</param>
/// <param name="command">Makes the command, once the coordinator is known to lead.</param>
/// <param name="whenUnknown">What to say where nobody knows any more whether it was committed.</param>
internal sealed class ChangeGroupWork(
    PartitionInfo coordinator, Func<GroupCoordinator, GroupCommand> command, ErrorCode whenUnknown = ErrorCode.NotLeader)
    : GroupWork<GroupResult>(coordinator)
{
    /// <inheritdoc/>
    public override ErrorCode CodeWhenOutcomeUnknown => whenUnknown;

    public override void ServeBy(GroupCoordinator machine) => machine.Propose(this, command(machine));

    protected override GroupResult ToAnswer(GroupResult result) => result;
}
