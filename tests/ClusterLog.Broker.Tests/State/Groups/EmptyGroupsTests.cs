using ClusterLog.Broker.State.Groups;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.Tests.State.Groups;

public sealed class EmptyGroupsTests
{
    [Fact]
    public void Join_FullCoordinator_EvictsOnlyIdleGroupsWithoutOffsets()
    {
        using var groups = new HandGroups();
        groups.Options.GroupsMax = 2;
        groups.Commit("", 1, 0, 7);
        groups.Look(HandGroups.Heartbeat("a", 0) with { Group = "empty" });
        groups.Cluster.TickUntil(() => groups.Machine.Find("empty")!.Members.Count == 0);
        var join = HandGroups.Heartbeat("b", 0) with { Group = "new" };

        var refusal = groups.Refuse(new HeartbeatWork(groups.Info, join) { DeadlineMilliseconds = long.MaxValue });
        Assert.Equal(ErrorCode.TooManyGroups, refusal.Code);
        Assert.Contains("Groups.GroupsMax", refusal.Message, StringComparison.Ordinal);

        groups.Cluster.Tick(700);
        groups.Look(join);
        Assert.Equal(["g", "new"], groups.Machine.Groups.Keys.Order(StringComparer.Ordinal));
    }
}
