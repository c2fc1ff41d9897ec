using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Tests.State.Groups;

/// <summary>Consumer groups through real brokers, by the protocol.</summary>
public sealed class GroupsTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Heartbeat_OfTwoMembers_SharesPartitionsOnceTheFirstHasLetGo()
    {
        await using var cluster = await TestCluster.StartAsync(3, Cancelled, TestCluster.KeepLeaders);
        await cluster.CreateTopicAsync("t", partitions: 4, replicas: 3, Cancelled);
        await using var first = new RawMember(cluster, "g", "a", Cancelled);
        await using var second = new RawMember(cluster, "g", "b", Cancelled);
        await first.BeatAsync();
        Assert.Equal(4, first.Assignment.Count);
        Assert.All(first.Assignment.Values, static partition => Assert.Equal(-1, partition.CommittedOffset));
        Assert.Equal(ErrorCode.None, await first.CommitAsync(3, 7));

        // The second gets nothing until the first reports to be without it.
        await second.BeatAsync();
        Assert.Empty(second.Assignment);
        await first.BeatAsync(waitMs: 5_000);
        Assert.Equal(2, first.Assignment.Count);
        await first.BeatAsync();
        Assert.Empty((await second.BeatAsync()).Assignment);
        var kept = first.Owned.Except(first.Assignment.Keys).ToArray();
        Assert.Equal(2, kept.Length);
        first.LetGo();
        await first.BeatAsync();
        await second.BeatUntilAsync(() => second.Assignment.Count == 2);
        Assert.Equal(kept.Order(), second.Assignment.Keys.Order());
        Assert.Equal(7, second.Assignment[("t", 3)].CommittedOffset);
        Assert.Equal(ErrorCode.StaleEpoch, await first.CommitAsync(3, 8, epoch: 1));
        Assert.Equal(ErrorCode.None, await second.CommitAsync(3, 9));

        var described = await DescribeAsync(first);
        Assert.Equal((GroupState.Stable, 2), (described.State, described.Members.Count));
        Assert.Equal("127.0.0.1", described.Members[0].Host);
        Assert.Equal(9, Assert.Single(described.Offsets).Offset);
        await second.LeaveAsync();
        await first.BeatUntilAsync(() => first.Assignment.Count == 4);
        Assert.Equal(9, first.Assignment[("t", 3)].CommittedOffset);
    }

    [Fact]
    public async Task Coordinator_WhoseBrokerDies_IsFollowedByOneThatKnowsAll()
    {
        await using var cluster = await TestCluster.StartAsync(3, Cancelled);
        await cluster.CreateTopicAsync("t", partitions: 6, replicas: 3, Cancelled);
        await using var first = new RawMember(cluster, "g", "a", Cancelled);
        await using var second = new RawMember(cluster, "g", "b", Cancelled);
        await first.BeatAsync();
        var all = first.Assignment;
        Assert.Equal(ErrorCode.None, await first.CommitAsync(5, 50));

        // In the middle of a handover: the first is told to let go by one leader, and says that it has to the next.
        await second.BeatAsync();
        await first.BeatAsync(waitMs: 5_000);
        Assert.Equal(3, first.Assignment.Count);
        var held = first.TryBeatAsync(waitMs: 10_000);
        await cluster.StopBrokerAsync(await first.CoordinatorAsync(), abruptly: true);
        await held;
        first.LetGo();
        await first.BeatAsync();
        await second.BeatUntilAsync(() => second.Assignment.Count == 3);
        Assert.Equal(50, second.Assignment[("t", 5)].CommittedOffset);
        Assert.All(second.Assignment, granted => Assert.True(granted.Value.Epoch > all[granted.Key].Epoch));
        Assert.All(first.Assignment, granted => Assert.Equal(all[granted.Key].Epoch, granted.Value.Epoch));
        Assert.Equal(ErrorCode.None, await first.CommitAsync(0, 1));
    }

    [Fact]
    public async Task Restart_OfAllBrokers_KeepsGroupsAndOffsets()
    {
        await using var cluster = await TestCluster.StartAsync(3, Cancelled);
        await cluster.CreateTopicAsync("t", partitions: 2, replicas: 3, Cancelled);
        await using var member = new RawMember(cluster, "g", "a", Cancelled) { InstanceId = "a" };
        await member.BeatAsync();
        Assert.Equal(ErrorCode.None, await member.CommitAsync(1, 11));
        var before = await DescribeAsync(member);
        await member.DisposeAsync();
        foreach (var id in cluster.Ids)
        {
            await cluster.StopBrokerAsync(id, abruptly: true);
        }

        foreach (var id in cluster.Ids)
        {
            await cluster.StartBrokerAsync(id, Cancelled);
        }

        var after = await DescribeAsync(member);
        Assert.Equal((before.Epoch, "a"), (after.Epoch, Assert.Single(after.Members).MemberId));
        Assert.Equal(before.Offsets, after.Offsets);

        // Its member has restarted too, and goes on where it was.
        await using var next = new RawMember(cluster, "g", "a'", Cancelled) { InstanceId = "a" };
        await next.BeatAsync();
        Assert.Equal((2, 11), (next.Assignment.Count, next.Assignment[("t", 1)].CommittedOffset));
        Assert.Equal(ErrorCode.InstanceReplaced, (await member.TryBeatAsync()).Error);
    }

    [Fact]
    public async Task FindCoordinator_AtAllBrokersAtOnce_MakesOneSetOfThem()
    {
        await using var cluster = await TestCluster.StartAsync(3, Cancelled, static options =>
        {
            TestCluster.KeepLeaders(options);
            options.Groups.Coordinators = options.BrokerId;
        });
        var found = await Task.WhenAll(cluster.Running.Select(async broker =>
        {
            await using var client = await RawClient.OpenAsync(broker.ClientEndPoint, Cancelled);
            return await client.AskAsync<FindCoordinatorRequest, FindCoordinatorResponse>(new("g", 0));
        }));
        Assert.Single(found.Select(static coordinator => (coordinator.Coordinator, coordinator.Coordinators)).Distinct());
        Assert.Equal(CoordinatorLookup.NumberOf("g", found[0].Coordinators), found[0].Coordinator);
        var topic = cluster.Running.First().Metadata.Snapshot.Topics[InternalTopics.Groups];
        Assert.Equal((found[0].Coordinators, 3), (topic.Partitions.Length, topic.ReplicaCount));

        // A request about the group that goes elsewhere is sent to the right one.
        var other = cluster.Running.First(broker => broker.Options.BrokerId != found[0].LeaderId);
        await using var astray = await RawClient.OpenAsync(other.ClientEndPoint, Cancelled);
        var refusal = await astray.TryAskAsync(new DescribeGroupRequest("g", 0));
        Assert.Equal((ErrorCode.NotLeader, found[0].Port), (refusal.Error, refusal.Failure.Leader?.Port));
    }

    [Fact]
    public async Task ListAndDelete_OfGroups_AreServed()
    {
        await using var cluster = await TestCluster.StartAsync(1, Cancelled);
        await cluster.CreateTopicAsync("t", partitions: 1, replicas: 1, Cancelled);
        await using var client = await cluster.OpenRawAsync(1, Cancelled);
        var none = await client.AskAsync<ListGroupsRequest, ListGroupsResponse>(new());
        Assert.Equal((0, 0, 0), (none.Coordinators, none.Led.Count, none.Groups.Count));
        Assert.Equal(ErrorCode.NotLeader, (await client.TryAskAsync(new DescribeGroupRequest("g", 0))).Error);
        await using var member = new RawMember(cluster, "g", "a", Cancelled);
        await member.BeatAsync();
        var listed = await client.AskAsync<ListGroupsRequest, ListGroupsResponse>(new());
        Assert.Equal((16, 16), (listed.Coordinators, listed.Led.Count));
        Assert.Equal(("g", GroupState.Stable, 1), (listed.Groups[0].Group, listed.Groups[0].State, listed.Groups[0].Members));
        Assert.Equal(ErrorCode.GroupNotEmpty, (await client.TryAskAsync(new DeleteGroupRequest("g", 0))).Error);
        await member.LeaveAsync();
        Assert.Equal(ErrorCode.None, (await client.TryAskAsync(new DeleteGroupRequest("g", 0))).Error);
        Assert.Equal(ErrorCode.UnknownGroup, (await client.TryAskAsync(new DescribeGroupRequest("g", 0))).Error);
        Assert.Equal(ErrorCode.UnknownGroup, (await client.TryAskAsync(new DeleteGroupRequest("g", 0))).Error);
    }

    [Fact]
    public async Task Heartbeat_ThatCannotBe_IsRefused()
    {
        await using var cluster = await TestCluster.StartAsync(1, Cancelled);
        await using var client = await cluster.OpenRawAsync(1, Cancelled);
        await client.AskAsync<FindCoordinatorRequest, FindCoordinatorResponse>(new("g", 0));
        var good = new GroupHeartbeatRequest("g", "m", 0, 0, 0, "", "", ["t"], "", []);
        GroupHeartbeatRequest[] refused =
        [
            good with { Group = "a/b" },
            good with { MemberId = "" },
            good with { MemberId = new string('m', 129) },
            good with { InstanceId = new string('i', 129) },
            good with { SessionMs = 999 },
            good with { SessionMs = 1_800_001 },
            good with { MemberEpoch = -1 },
            good with { Topics = [] },
        ];
        foreach (var heartbeat in refused)
        {
            Assert.Equal(ErrorCode.InvalidArgument, (await client.TryAskAsync(heartbeat)).Error);
        }

        Assert.Equal(ErrorCode.UnknownMember, (await client.TryAskAsync(good with { MemberEpoch = 5 })).Error);
        Assert.Equal(ErrorCode.None, (await client.TryAskAsync(good)).Error);
        var twice = new OffsetToCommit("t", 0, 0, 1, "");
        Assert.Equal(ErrorCode.InvalidArgument, (await client.TryAskAsync(new CommitOffsetsRequest("h", "", 0, [twice, twice]))).Error);
        Assert.Equal(ErrorCode.InvalidArgument, (await client.TryAskAsync(new CommitOffsetsRequest("h", "", 0, [twice with { Offset = -1 }]))).Error);
    }

    internal static async Task<DescribeGroupResponse> DescribeAsync(RawMember member) =>
        (await member.TryAskAsync(new DescribeGroupRequest("g", 0))).Body<DescribeGroupResponse>();
}
