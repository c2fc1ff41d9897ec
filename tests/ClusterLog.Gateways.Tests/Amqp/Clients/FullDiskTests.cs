using System.Net.Sockets;
using System.Threading.Channels;
using ClusterLog.Amqp.Connections;
using ClusterLog.Amqp.Model;
using ClusterLog.Broker.Hosting.Http;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Amqp.Clusters;
using ClusterLog.Gateways.Tests.Amqp.Wire;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Storage.Foundation;
using Microsoft.Extensions.DependencyInjection;
using RabbitMQ.Client;
using static ClusterLog.Gateways.Tests.Amqp.Clusters.Rabbit;

namespace ClusterLog.Gateways.Tests.Amqp.Clients;

public sealed class FullDiskTests
{
    [Fact]
    [Trait("Category", "Sweep")]
    public async Task FullDisk_BlocksPublishersBeyondTheTimeout_ServesConsumersAndLosesNothing()
    {
        var timeout = TimeSpan.FromSeconds(4);
        await using var cluster = await GatewayCluster.StartAsync(
            1, options => options.Gateways.RequestTimeout = timeout);
        var factory = new ConnectionFactory { HostName = GatewayCluster.Host, Port = cluster.AmqpPort() };
        await using var publisher = await factory.CreateConnectionAsync();
        await using var consumer = await factory.CreateConnectionAsync();
        var events = Channel.CreateUnbounded<string>();
        publisher.ConnectionBlockedAsync += (_, blocked) => events.Writer.WriteAsync(blocked.Reason).AsTask();
        publisher.ConnectionUnblockedAsync += (_, _) => events.Writer.WriteAsync("unblocked").AsTask();
        consumer.ConnectionBlockedAsync += (_, _) => events.Writer.WriteAsync("consumer blocked").AsTask();
        var confirming = await publisher.CreateChannelAsync(new(true, true));
        var (plain, reading) = (await publisher.CreateChannelAsync(), await consumer.CreateChannelAsync());
        await confirming.DeclareAsync("q");
        await confirming.SendAsync("q", "a");
        var disk = cluster.Services[0].GetRequiredService<GatewayAccess>().Services.Storage.Engines[0];
        var reserve = disk.Options.MinFreeBytes;
        disk.Options.MinFreeBytes = disk.Disk.FreeBytes * 3 / 2;
        await GatewayCluster.UntilAsync(() => Task.FromResult(disk.Space == DiskSpace.Full));

        await plain.SendAsync("q", "b");
        var confirmed = confirming.SendAsync("q", "c");

        Assert.Equal("low on disk", await events.Reader.ReadAsync().AsTask().WaitAsync(Patience));
        Assert.Equal("a", await reading.DrainAsync("q"));

        // A record that is sent later, with a longer timeout, fails while the publishes still wait.
        await using var native = cluster.Client.CreateProducer(new() { DeliveryTimeout = timeout * 1.25 });
        await Assert.ThrowsAsync<ClusterLogException>(() => native.ProduceAsync(new("q", "x"u8.ToArray())));
        Assert.False(confirmed.IsCompleted);
        disk.Options.MinFreeBytes = reserve;
        await confirmed;
        Assert.Equal("unblocked", await events.Reader.ReadAsync().AsTask().WaitAsync(Patience));
        Assert.Equal("bc", await reading.DrainAsync("q"));
        Assert.False(events.Reader.TryRead(out _));
    }

    [Fact]
    public async Task FullDisk_StillDeadLetters_AndFreesWhatADeadPublisherHeld()
    {
        // Publishes wait for longer than the test, so only noticing the close can end the connection.
        await using var cluster = await GatewayCluster.StartAsync(
            1, static options => options.Gateways.RequestTimeout = TimeSpan.FromMinutes(5));
        var factory = new ConnectionFactory { HostName = GatewayCluster.Host, Port = cluster.AmqpPort() };
        await using var connection = await factory.CreateConnectionAsync();
        var channel = await connection.CreateChannelAsync(new(true, true));
        await channel.DeclareAsync("dead");
        await channel.DeclareAsync("q", ("x-dead-letter-exchange", ""), ("x-dead-letter-routing-key", "dead"));
        await channel.SendAsync("q", "a");
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(GatewayCluster.Host, cluster.AmqpPort());
        const int Exclusive = 4;
        var frames = Samples.Open()
            .Begin(1, Method.QueueDeclare).Short(0).Text("own").Octet(Exclusive).Table([]).End().Consume("q");
        await socket.SendAsync(frames.Written);
        await GatewayCluster.UntilAsync(async () => await channel.MessageCountAsync("q") == 0);

        var disk = cluster.Services[0].GetRequiredService<GatewayAccess>().Services.Storage.Engines[0];
        var reserve = disk.Options.MinFreeBytes;
        disk.Options.MinFreeBytes = disk.Disk.FreeBytes * 3 / 2;
        await GatewayCluster.UntilAsync(() => Task.FromResult(disk.Space == DiskSpace.Full));

        // Far more than the gateway takes before it stops reading, so the close comes behind unread input.
        var publishes = new FrameWriter();
        for (var i = 0; i < 40; i++)
        {
            publishes.Publish(new("", "dead") { Body = new byte[500_000] });
        }

        Task sending = socket.SendAsync(publishes.Written).AsTask();
        var gateway = cluster.Services[0].GetRequiredService<AmqpGateway>();
        await GatewayCluster.UntilAsync(() => Task.FromResult(gateway.Budget.Used > 2_000_000));
        socket.Close();
        await sending.ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        await GatewayCluster.UntilAsync(async () => await channel.MessageCountAsync("q") == 1);
        await GatewayCluster.UntilAsync(
            () => Task.FromResult(!cluster.Brokers[0].Metadata.Snapshot.Subscriptions.ContainsKey("own")));
        await channel.BasicRejectAsync((await channel.BasicGetAsync("q", false))!.DeliveryTag, requeue: false);
        Assert.Equal("a", (await (await channel.ListenAsync("dead")).NextAsync()).Body);
        Assert.Equal(DiskSpace.Full, disk.Space);
        disk.Options.MinFreeBytes = reserve;
    }
}
