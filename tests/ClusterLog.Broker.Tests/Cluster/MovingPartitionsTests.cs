using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Tests.Cluster;

/// <summary>
/// Partitions of five real brokers move while one producer and one consumer go on: nothing is lost, doubled or out of order,
/// and every move comes to its end.
/// </summary>
[Trait("Category", "Sweep")]
public sealed class MovingPartitionsTests
{
    private const string Topic = SteadyLoad.Topic;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Move_AwayFromAllBrokersButOneAndBackAtOnce_KeepsThePartition()
    {
        await using var cluster = await TestCluster.StartAsync(5, Cancelled, Configure);
        await using var client = cluster.CreateClient();
        await using var load = await SteadyLoad.StartAsync(client, partitions: 1);
        var before = await ReplicasAsync(client);
        int[] away = [before[0], .. cluster.Ids.Except(before)];
        for (var round = 0; round < 3; round++)
        {
            await MoveAsync(client, 0, away);
            await MoveAsync(client, 0, before);
            await load.GoOnAsync(50);
        }

        await AwaitSettledAsync(client, [before]);
        await load.CheckAsync();
    }

    [Fact]
    public async Task Move_ToThreeOthersWhileTheirLeaderStops_EndsThereWithEveryRecord()
    {
        await using var cluster = await TestCluster.StartAsync(5, Cancelled, Configure);
        await using var client = cluster.CreateClient();
        await using var load = await SteadyLoad.StartAsync(client, partitions: 1);
        await load.GoOnAsync(500);
        var before = await ReplicasAsync(client);
        int[] to = [.. cluster.Ids.Except(before), before[2]];
        await MoveAsync(client, 0, to);
        await cluster.StopBrokerAsync(before[0], abruptly: true);
        await load.GoOnAsync(100);
        await cluster.StartBrokerAsync(before[0], Cancelled);
        await AwaitSettledAsync(client, [to]);
        await load.GoOnAsync(100);
        await load.CheckAsync();
    }

    [Fact]
    public async Task Move_AwayAndBack_LeavesNothingOnTheBrokersInBetween()
    {
        await using var cluster = await TestCluster.StartAsync(5, Cancelled, Configure);
        await using var client = cluster.CreateClient();
        await using var load = await SteadyLoad.StartAsync(client, partitions: 1);
        await load.GoOnAsync(200);
        var before = await ReplicasAsync(client);
        int[] to = [before[0], .. cluster.Ids.Except(before)];
        await MoveAsync(client, 0, to);
        await AwaitSettledAsync(client, [to]);
        await AwaitAsync(() => HasNothingAsync(cluster, before[1]));
        await AwaitAsync(() => HasNothingAsync(cluster, before[2]));

        await cluster.StopBrokerAsync(before[2], abruptly: true);
        await cluster.StartBrokerAsync(before[2], Cancelled);
        await cluster.WaitUntilReadyAsync(Cancelled);
        await MoveAsync(client, 0, before);
        await AwaitSettledAsync(client, [before]);
        await AwaitAsync(() => HasNothingAsync(cluster, to[1]));
        Assert.False(await HasNothingAsync(cluster, before[2]));
        await load.GoOnAsync(200);
        await load.CheckAsync();
    }

    [Fact]
    public async Task Move_AwayFromABrokerThatIsDown_LeavesNothingOnItOnceItIsBack()
    {
        await using var cluster = await TestCluster.StartAsync(4, Cancelled, Configure);
        await using var client = cluster.CreateClient();
        await using var load = await SteadyLoad.StartAsync(client, partitions: 1);
        await load.GoOnAsync(200);
        var before = await ReplicasAsync(client);
        var down = before[2];
        await cluster.StopBrokerAsync(down, abruptly: true);
        int[] to = [before[0], before[1], .. cluster.Ids.Except(before)];
        await MoveAsync(client, 0, to);
        await AwaitSettledAsync(client, [to]);

        await cluster.StartBrokerAsync(down, Cancelled);
        await AwaitAsync(() => HasNothingAsync(cluster, down));
        await load.GoOnAsync(100);
        await load.CheckAsync();
    }

    [Fact]
    public async Task Cancel_OfAMoveToABrokerThatIsDown_GoesBackAndLeavesNothingToCancel()
    {
        await using var cluster = await TestCluster.StartAsync(5, Cancelled, static options =>
        {
            Configure(options);
            TestCluster.KeepLeaders(options);
        });
        await using var client = cluster.CreateClient();
        await using var load = await SteadyLoad.StartAsync(client, partitions: 1);
        var before = await ReplicasAsync(client);
        var down = cluster.Ids.Except(before).First();
        await cluster.StopBrokerAsync(down, abruptly: true);
        await MoveAsync(client, 0, [before[0], before[1], down]);
        await load.GoOnAsync(100);
        var move = Assert.Single(await client.Admin.ListMovesAsync(Cancelled));
        Assert.Equal(before, move.From.Select(broker => broker.Value));
        Assert.NotNull(move.Since);

        await client.Admin.CancelMoveAsync(new TopicPartition(Topic, 0), Cancelled);
        await AwaitSettledAsync(client, [before]);
        var error = await Assert.ThrowsAsync<ClusterLogException>(
            () => client.Admin.CancelMoveAsync(new TopicPartition(Topic, 0), Cancelled));
        Assert.Equal(ErrorCode.NotMoving, error.Code);
        await load.CheckAsync();
    }

    [Fact]
    public async Task Broker_ThatIsGone_HasItsReplicasRebuiltOnOthers()
    {
        await using var cluster = await TestCluster.StartAsync(5, Cancelled, options =>
        {
            Configure(options);
            options.Replication.ReplaceAfter = TimeSpan.FromSeconds(2);
            options.Replication.MovesMax = 2;
        });
        await using var client = cluster.CreateClient();
        await using var load = await SteadyLoad.StartAsync(client, partitions: 6);
        await load.GoOnAsync(300);
        await cluster.StopBrokerAsync(4, abruptly: true);
        await AwaitAsync(async () => !(await PlacesAsync(client)).Any(replicas => replicas.Contains(4)));
        await AwaitAsync(async () => (await client.Admin.ListMovesAsync(Cancelled)).Count == 0);
        Assert.All(await PlacesAsync(client), replicas => Assert.Equal(3, replicas.Distinct().Count()));
        await load.GoOnAsync(100);
        await load.CheckAsync();
    }

    [Fact]
    public async Task Resize_OfATopicInUse_AddsPartitionsAndReplicasAndTakesReplicasAway()
    {
        await using var cluster = await TestCluster.StartAsync(5, Cancelled, Configure);
        await using var client = cluster.CreateClient();
        await using var load = await SteadyLoad.StartAsync(client, partitions: 2);
        await client.Admin.ResizeTopicAsync(Topic, partitions: 4, replicas: 5, Cancelled);

        // Queued moves are listed too, so an empty list means that all are done.
        await AwaitAsync(async () => (await client.Admin.ListMovesAsync(Cancelled)).Count == 0);
        Assert.Contains(cluster.Running, static broker =>
            broker.Metadata.Snapshot.Topics[Topic].Partitions.All(static at => at is { Replicas.Length: 5, IsMoving: false }));
        await AwaitAsync(async () => await PlacesAsync(client) is { Length: 4 } places && places.All(static at => at.Length == 5));
        await client.Admin.ResizeTopicAsync(Topic, partitions: 4, replicas: 5, Cancelled);
        await client.Admin.ResizeTopicAsync(Topic, replicas: 1, cancellationToken: Cancelled);
        await AwaitAsync(async () => (await PlacesAsync(client)).All(static at => at.Length == 1)
            && (await client.Admin.ListMovesAsync(Cancelled)).Count == 0);
        var error = await Assert.ThrowsAsync<ClusterLogException>(
            () => client.Admin.ResizeTopicAsync(Topic, partitions: 3, cancellationToken: Cancelled));
        Assert.Equal(ErrorCode.InvalidPartitionCount, error.Code);
        await load.CheckAsync();
    }

    [Fact]
    public async Task Rebalance_OfPartitionsThatStandOnThreeBrokers_LevelsAllFive()
    {
        await using var cluster = await TestCluster.StartAsync(5, Cancelled, Configure);
        await using var client = cluster.CreateClient();
        await using var load = await SteadyLoad.StartAsync(client, partitions: 5);
        for (var partition = 0; partition < 5; partition++)
        {
            await MoveAsync(client, partition, [1, 2, 3]);
        }

        await AwaitSettledAsync(client, [.. Enumerable.Repeat<int[]>([1, 2, 3], 5)]);
        Assert.Equal(6, (await client.Admin.RebalanceAsync(execute: false, Cancelled)).Sum(
            move => move.To.Except(move.From).Count()));
        await client.Admin.RebalanceAsync(execute: true, Cancelled);
        await AwaitAsync(async () => (await PlacesAsync(client)).SelectMany(static at => at).CountBy(static at => at)
            .All(static held => held.Value == 3) && (await client.Admin.ListMovesAsync(Cancelled)).Count == 0);

        // Those that have left are not missed, and no failure.
        await AwaitAsync(async () => (await client.Admin.GetClusterStatusAsync(Cancelled)).Groups.Where(
            static group => group.Topic == Topic).All(static group => group.Replicas.Count == 3));
        await load.CheckAsync();
    }

    private static void Configure(BrokerOptions options)
    {
        options.Raft.TickInterval = TimeSpan.FromMilliseconds(20);
        options.Replication.ReplaceAfter = TimeSpan.Zero;
    }

    private static Task MoveAsync(ClusterLogClient client, int partition, int[] brokers) => client.Admin.MovePartitionAsync(
        new TopicPartition(Topic, partition), [.. brokers.Select(broker => new BrokerId(broker))], Cancelled);

    private static async Task<int[][]> PlacesAsync(ClusterLogClient client) =>
        [.. (await client.Admin.DescribeTopicAsync(Topic, Cancelled)).Partitions.Select(
            partition => partition.Replicas.Select(replica => replica.Value).ToArray())];

    private static async Task<int[]> ReplicasAsync(ClusterLogClient client) => (await PlacesAsync(client))[0];

    private static Task AwaitSettledAsync(ClusterLogClient client, int[][] places) => AwaitAsync(async () =>
        (await client.Admin.ListMovesAsync(Cancelled)).Count == 0
        && (await PlacesAsync(client)).Zip(places).All(pair => pair.First.SequenceEqual(pair.Second)));

    /// <summary>Whether a broker has removed what it held of the only partition, from its memory and its disk.</summary>
    private static Task<bool> HasNothingAsync(TestCluster cluster, int broker)
    {
        var group = Assert.Single(cluster.Running.First(static running => running.Health.IsReady).Metadata.Snapshot.ByGroup).Key;
        return cluster[broker].Shards.AskAsync(
            group, shard => shard.Find(group) is null && shard.Services.Storage.IsRemoved(group));
    }

    private static async Task AwaitAsync(Func<Task<bool>> isSo)
    {
        while (!await isSo())
        {
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, Cancelled);
        }
    }
}
