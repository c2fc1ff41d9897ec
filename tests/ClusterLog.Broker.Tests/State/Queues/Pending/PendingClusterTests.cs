using System.Text;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Broker.Tests.Services.Queues;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage.Foundation;
using static ClusterLog.Broker.Tests.State.Queues.Pending.PendingScene;

namespace ClusterLog.Broker.Tests.State.Queues.Pending;

[Trait("Category", "Sweep")]
public sealed class PendingClusterTests
{
    [Fact]
    public async Task PendingRecords_AcrossAFailoverAndARestart_KeepTheirStateAndAnswerRetries()
    {
        await using var cluster = await TestCluster.StartAsync(3, Token);
        await using var scene = new PendingScene(cluster);
        await scene.CreateAsync(records: 5, partitions: 3);
        Assert.Equal("0:a:1 1:a:1", await scene.ReceiveAsync("a", 2));
        var receive = new ReceivePendingRequest(scene.Name, [new(scene.Name, [0])], "b", 7, 0, 2, 1000, false);
        var ack = new AckPendingRequest(new(scene.Name, scene.Name, 0), 8, 0, [0]);
        Assert.Equal(("2 3", 1), await AskAsync());

        var leader = (await cluster.LeaderOfAsync(scene.Name, 0, Token)).Options.BrokerId;
        await cluster.StopBrokerAsync(leader, abruptly: true);
        Assert.Equal("1:a:1 2:b:1 3:b:1", await scene.ListAsync());
        Assert.Equal(("2 3", 1), await AskAsync());

        foreach (var id in cluster.Ids.Where(id => id != leader))
        {
            await cluster.StopBrokerAsync(id);
        }

        foreach (var id in cluster.Ids)
        {
            await cluster.StartBrokerAsync(id, Token);
        }

        Assert.Equal("2:b:2 3:b:2", Text(await scene["b"].ReadAllPendingAsync(Token).ToListAsync(Token)));
        Assert.Equal("4:c:1", await scene.ReceiveAsync("c"));
        var waiting = scene["c"].ReceiveAsync(null, Token);
        await using var producer = scene.Client.CreateProducer();
        await producer.ProduceAsync(new(scene.Name, Encoding.UTF8.GetBytes("0")) { Partition = 2 }, Token);
        Assert.Equal(2, Assert.Single(await waiting).Partition.Partition);

        async Task<(string Values, long Acked)> AskAsync()
        {
            // Leadership can move at any time, so the client finds the leader.
            var access = scene.Client.Admin.Access;
            var received = await access.AskLeaderAsync<ReceivePendingRequest, ReceiveResponse>(
                scene.Partition, receive, Token);
            var acked = await access.AskLeaderAsync<AckPendingRequest, AckPendingResponse>(scene.Partition, ack, Token);
            return (string.Join(' ', received.Values()), acked.Count);
        }
    }

    [Fact]
    public async Task ReceiveClaimAndAck_OnAFullDisk_Work()
    {
        await using var cluster = await TestCluster.StartAsync(1, Token);
        await using var scene = new PendingScene(cluster);
        await scene.CreateAsync(records: 1);
        var disk = ((ShardSet)cluster[1].Shards).Services.Storage.Engines[0];
        disk.Options.MinFreeBytes = disk.Disk.FreeBytes * 3 / 2;
        await TestQueue.UntilAsync(() => Task.FromResult(disk.Space == DiskSpace.Full));

        Assert.Equal("0:a:1", await scene.ReceiveAsync("a"));
        Assert.Equal("0:b:2", Text(await scene["b"].ClaimAsync(scene.Partition, Offsets(0), null, Token)));
        Assert.Equal(1, await scene.AckAsync(0));
    }
}
