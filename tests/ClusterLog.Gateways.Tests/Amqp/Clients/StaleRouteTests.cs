using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.Hosting;
using ClusterLog.Broker.Hosting.Http;
using ClusterLog.Broker.Services;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Gateways.Tests.Amqp.Clusters;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;
using Microsoft.Extensions.DependencyInjection;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace ClusterLog.Gateways.Tests.Amqp.Clients;

/// <summary>A broker that may lack bindings confirms nothing that depends on them.</summary>
public sealed class StaleRouteTests
{
    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Publish_WhileTheMetadataIsStalled_IsNackedUntilItCatchesUp()
    {
        await using var cluster = await GatewayCluster.StartAsync(3);
        var follower = cluster.Brokers.First(static broker => !broker.Metadata.IsLeader);
        await using var connection = await ConnectAsync(cluster, follower.Options.BrokerId);
        var channel = await connection.CreateChannelAsync(new(true, true));
        await channel.SendAsync("", "a", exchange: "amq.fanout");

        using var resume = new ManualResetEventSlim();
        var stalled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var stall = Task.Run(() => follower.Shards.AskAsync(GroupId.Metadata, _ => stalled.TrySetResult() && resume.Wait(2 * Rabbit.Patience)));
        await stalled.Task;
        var error = await Record.ExceptionAsync(() => channel.SendAsync("", "b", exchange: "amq.fanout", mandatory: true));
        resume.Set();
        await stall;
        Assert.False(Assert.IsType<PublishException>(error).IsReturn);

        await GatewayCluster.UntilAsync(cluster.Services[follower.Options.BrokerId - 1].GetRequiredService<ILocalBroker>().TrySyncAsync);
        await channel.DeclareAsync("q");
        await channel.QueueBindAsync("q", "amq.fanout", "");
        await channel.SendAsync("", "c", exchange: "amq.fanout");
        Assert.Equal("c", await channel.DrainAsync("q"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Sweep")]
    public async Task Unroutable_OnABrokerWithoutAMajority_Fails(bool isTransactional)
    {
        await using var cluster = await GatewayCluster.StartAsync(2);
        await using var connection = await ConnectAsync(cluster, 1);
        var channel = await connection.CreateChannelAsync(new(!isTransactional, !isTransactional));
        await cluster.Brokers[1].DisposeAsync();
        if (isTransactional)
        {
            await channel.TxSelectAsync();
            await channel.SendAsync("unknown", "a");
            await Rabbit.FailsAsync(406, () => channel.TxCommitAsync());
        }
        else
        {
            await Assert.ThrowsAsync<PublishException>(() => channel.SendAsync("unknown", "a"));

            // Later callers are refused without waiting.
            var broker = cluster.Services[0].GetRequiredService<ILocalBroker>();
            await GatewayCluster.UntilAsync(() => Task.FromResult(broker.TrySyncAsync() is { IsCompleted: true, Result: false }));
        }
    }

    [Fact]
    public async Task FollowerRead_SeesEveryCommittedChange_AndProvesNothingWithoutTheController()
    {
        await using var cluster = await GatewayCluster.StartAsync(3);
        var controller = cluster.Brokers.First(static broker => broker.Metadata.IsLeader);
        var follower = cluster.Brokers.First(static broker => !broker.Metadata.IsLeader);
        var services = ServicesOf(cluster, follower);
        var read = new FollowerRead(services.Metadata, services.Peers, services.Shards, TimeProvider.System);

        await cluster.Client.Admin.CreateTopicAsync("t", 1);
        var committed = controller.Metadata.Snapshot.Version;
        await GatewayCluster.UntilAsync(read.TryCatchUpAsync);
        Assert.True(follower.Metadata.Snapshot.Version >= committed);

        await Task.WhenAll(cluster.Brokers.Except([follower]).Select(static broker => broker.DisposeAsync().AsTask()));
        Assert.False(await read.TryCatchUpAsync());
    }

    [Fact]
    public async Task IsAwaited_AfterTheWaitOfAnUpdateOrWithoutAPeer_IsFalse()
    {
        await using var cluster = await GatewayCluster.StartAsync(2);
        var peers = ServicesOf(cluster, cluster.Brokers[0]).CatalogPeers;
        await GatewayCluster.UntilAsync(() => Task.FromResult(peers.IsAwaited(1, TimeSpan.FromSeconds(1))));
        Assert.False(peers.IsAwaited(1, TimeSpan.FromSeconds(2)));

        await cluster.Brokers[1].DisposeAsync();
        await GatewayCluster.UntilAsync(() => Task.FromResult(!peers.IsAwaited(1, TimeSpan.Zero)));
    }

    private static ClientServices ServicesOf(GatewayCluster cluster, BrokerHost broker) =>
        cluster.Services[broker.Options.BrokerId - 1].GetRequiredService<GatewayAccess>().Services;

    private static Task<IConnection> ConnectAsync(GatewayCluster cluster, int broker) =>
        new ConnectionFactory { HostName = GatewayCluster.Host, Port = cluster.AmqpPort(broker), ContinuationTimeout = 2 * Rabbit.Patience }.CreateConnectionAsync();
}
