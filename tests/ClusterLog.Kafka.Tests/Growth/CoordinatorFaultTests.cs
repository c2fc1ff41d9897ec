using ClusterLog.Broker.State.Groups;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Groups;
using ClusterLog.Kafka.Wire;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Kafka.Tests.Growth;

/// <summary>A classic group without offsets, whose coordinator fails or lags while its topic grows.</summary>
[Trait("Category", "Sweep")]
public sealed class CoordinatorFaultTests
{
    [Fact]
    public async Task Failover_DuringARebalance_StillStartsTheChildAtItsFirstRecord()
    {
        await using var cluster = new GrowingCluster { Size = 1 };
        await cluster.InitializeAsync();
        var name = await CreateAsync(cluster);
        using var before = cluster.Connect(await CoordinatorOfAsync(cluster, name));
        var joined = await JoinAsync(before, name, name);
        await SyncAsync(before, name, name, joined, 0);
        await cluster.GrowAsync(name, 2);
        await JoinAsync(before, name, name, joined.MemberId);

        await cluster.KillAsync(1);
        await cluster.StartAsync(1);

        using var after = cluster.Connect(await CoordinatorOfAsync(cluster, name));
        var request = new OffsetFetchRequest(name, [new(name, [1])], [], RequireStable: false);
        OffsetFetchResponse fetched = null!;
        await UntilAsync(async () =>
            (fetched = await after.AskAsync<OffsetFetchResponse>(request, 7)).Error == KafkaError.None);
        Assert.Equal(0, fetched.Topics.Single().Partitions.Single().Offset);
    }

    [Fact]
    public async Task Sync_OnACoordinatorThatLacksTheGrowth_DoesNotHandOutTheChild()
    {
        await using var cluster = new GrowingCluster();
        await cluster.InitializeAsync();
        var name = await CreateAsync(cluster);
        var (group, coordinator) = ("", 0);
        await UntilAsync(async () =>
        {
            group = NewName();
            coordinator = await CoordinatorOfAsync(cluster, group);
            return !cluster.Hosts[coordinator - 1].Metadata.IsLeader;
        });
        await cluster.Native.Admin.ResetGroupAsync(
            group, new() { Topic = name, Create = true, To = Client.StartPosition.Earliest }, Cancelled);
        using RawClient member = cluster.Connect(coordinator), admin = cluster.Connect((coordinator % 3) + 1);
        var joined = await JoinAsync(member, group, name);

        var refused = await WithStalledMetadataAsync(cluster.Hosts[coordinator - 1].Shards, async () =>
        {
            await admin.SendAsync(new CreatePartitionsRequest([new(name, 2, null)], 60_000, false));
            await UntilAsync(() => cluster.Hosts.Any(one => one.Metadata.Snapshot.Topics[name].Partitions.Length > 1));
            return await SyncAsync(member, group, name, joined, 0, 1);
        });
        await cluster.SettleAsync();
        var synced = await SyncAsync(member, group, name, joined, 0, 1);

        Assert.Equal((KafkaError.CoordinatorNotAvailable, KafkaError.None), (refused.Error, synced.Error));
        Assert.Equal([0], ConsumerProtocol.ReadAssignment(synced.Assignment).Topics.Single().Partitions);
    }

    private static async Task<T> WithStalledMetadataAsync<T>(IShards shards, Func<Task<T>> act)
    {
        using var resume = new ManualResetEventSlim();
        var stalled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var stall = Task.Run(
            () => shards.AskAsync(GroupId.Metadata, _ => stalled.TrySetResult() && resume.Wait(Patience)), Cancelled);
        try
        {
            await stalled.Task;
            return await act();
        }
        finally
        {
            resume.Set();
            await stall;
        }
    }

    private static async Task<string> CreateAsync(GrowingCluster cluster)
    {
        var name = await cluster.CreateAsync("ordered.growth=true");
        await using var producer = cluster.Native.CreateProducer();
        await producer.ProduceAsync(new(name, "unread"u8.ToArray()), Cancelled);
        return name;
    }

    private static async Task<int> CoordinatorOfAsync(GrowingCluster cluster, string group)
    {
        using var client = cluster.Connect();
        var request = new FindCoordinatorRequest("", 0, [group]);
        var broker = 0;
        await UntilAsync(async () =>
            (broker = (await client.AskAsync<FindCoordinatorResponse>(request)).Coordinators[0].NodeId) > 0);
        return broker;
    }

    private static async Task<JoinGroupResponse> JoinAsync(
        RawClient client, string group, string topic, string member = "")
    {
        var subscription = ConsumerProtocol.Write(Subscription.Of([topic], ""));
        var request = new JoinGroupRequest(
            group, 120_000, 120_000, member, null, "consumer", [new("range", subscription)], null);
        JoinGroupResponse joined = null!;

        // Version 3 needs no second request for a member id.
        await UntilAsync(async () =>
            (joined = await client.AskAsync<JoinGroupResponse>(request, 3)).Error == KafkaError.None);
        return joined;
    }

    private static Task<SyncGroupResponse> SyncAsync(
        RawClient client, string group, string topic, JoinGroupResponse joined, params int[] partitions)
    {
        SyncAssignment assignment = new(joined.MemberId, ConsumerProtocol.Write([new(default, topic, partitions)]));
        return client.AskAsync<SyncGroupResponse>(
            new SyncGroupRequest(group, joined.Generation, joined.MemberId, null, null, null, [assignment]));
    }
}
