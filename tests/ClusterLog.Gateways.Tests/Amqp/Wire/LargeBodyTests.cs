using ClusterLog.Amqp;
using ClusterLog.Amqp.Connections;
using ClusterLog.Amqp.Messages;
using ClusterLog.Amqp.Model;
using ClusterLog.Gateways.Tests.Amqp.Clusters;
using ClusterLog.Gateways.Tests.Clusters;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Gateways.Tests.Amqp.Wire;

/// <summary>The memory of large bodies, with limits at which two bodies fill it.</summary>
public sealed class LargeBodyTests(SharedCluster shared) : AmqpTest(shared)
{
    private const int BodyBytes = 120_000;

    private static readonly AmqpOptions Patient = new(MessageBytesMax: 200_000, MemoryBytesMax: 1 << 20)
    {
        SmallBodyBytesMax = 10_000,
        BlockedAfter = TimeSpan.FromMilliseconds(1),
        StallTimeout = TimeSpan.MaxValue,
        ReadStallTimeout = TimeSpan.MaxValue,
    };

    [Fact]
    public async Task InterleavedBodies_ThatTogetherExceedTheMemory_AreAllStored()
    {
        var (gateway, channel) = (GatewayWith(Patient), await DeclareAsync());
        PipeClient[] clients = [await BeginBodyAsync(gateway), await BeginBodyAsync(gateway)];

        Array.ForEach(clients, client => client.Send(Body(Body(Header(new(), 2), 2), 1)));

        await GatewayCluster.UntilAsync(async () => await channel.MessageCountAsync(Host) == 4);
        await EndAsync(gateway, clients);
    }

    [Fact]
    public async Task FullMemory_BlocksOnlyLargePublishers_UntilItIsFree()
    {
        var (gateway, channel) = (GatewayWith(Patient), await DeclareAsync());
        PipeClient[] holders = [await BeginBodyAsync(gateway), await BeginBodyAsync(gateway)];

        var waiting = new PipeClient(gateway, Body(Header(Open(), 1), 1).Written.Span);
        var small = new PipeClient(gateway, Samples.Open().Publish(new("", Host)).Written.Span);

        Assert.Equal("low on memory", new FieldReader(await waiting.ReadUntilAsync(Method.ConnectionBlocked)).Text());
        await GatewayCluster.UntilAsync(async () => await channel.MessageCountAsync(Host) == 1);
        holders[0].Send(Body(new(), 1));
        await waiting.ReadUntilAsync(Method.ConnectionUnblocked);
        await GatewayCluster.UntilAsync(async () => await channel.MessageCountAsync(Host) == 3);
        await EndAsync(gateway, [.. holders, waiting, small]);
    }

    [Fact]
    public async Task LowMemory_BlocksANewMessageInsteadOfClosing()
    {
        var (gateway, channel) = (GatewayWith(Patient), await DeclareAsync());
        var client = new PipeClient(gateway, Open().Written.Span);
        await client.ReadUntilAsync(Method.ChannelOpenOk);
        await client.ReadUntilAsync(Method.ChannelOpenOk);
        await client.ReadUntilAsync(Method.ChannelOpenOk);
        gateway.Budget.Add(Patient.MemoryBytesMax);

        client.Send(new FrameWriter().Publish(new("", Host)));

        await client.ReadUntilAsync(Method.ConnectionBlocked);
        gateway.Budget.Add(-Patient.MemoryBytesMax);
        await client.ReadUntilAsync(Method.ConnectionUnblocked);
        await GatewayCluster.UntilAsync(async () => await channel.MessageCountAsync(Host) == 1);
        await EndAsync(gateway, [client]);
    }

    [Fact]
    public async Task StalledSender_WhileAnotherWaits_IsDisconnected()
    {
        var (gateway, channel) = (GatewayWith(Patient), await DeclareAsync());
        var stalled = await BeginBodyAsync(gateway with { Options = Patient with { StallTimeout = TimeSpan.Zero } });
        var slow = await BeginBodyAsync(gateway);

        var waiting = new PipeClient(gateway, Body(Header(Open(), 1), 1).Written.Span);

        Assert.Equal(ReplyCode.ConnectionForced, await stalled.ReadToEndAsync(hangsUp: false));
        await GatewayCluster.UntilAsync(async () => await channel.MessageCountAsync(Host) == 1);
        await EndAsync(gateway, [slow, waiting]);
    }

    [Fact]
    public async Task ConsumersThatDoNotRead_HoldOneBodyEach_AndOthersWaitWithoutARedelivery()
    {
        var (gateway, channel) = (GatewayWith(Patient), await DeclareAsync());
        List<PipeClient> clients = [];
        for (var held = 1; held <= 2; held++)
        {
            await channel.SendAsync(Host, new('x', BodyBytes));
            clients.Add(new(gateway, Samples.Open().Raw(OneAtATime).Consume(Host).Written.Span));
            await GatewayCluster.UntilAsync(() => Task.FromResult(gateway.Budget.Large.Outgoing.Grants == held));
        }

        await channel.SendAsync(Host, new('x', BodyBytes));
        clients.Add(new(gateway, Samples.Open().Consume(Host).Written.Span));

        await GatewayCluster.UntilAsync(() => Task.FromResult(gateway.Budget.Large.Outgoing.HasWaiters));
        Assert.Equal(1u, await channel.MessageCountAsync(Host));
        clients[0].Send(new FrameWriter().Begin(2, Method.ChannelOpen).Text("").End());
        await clients[0].ReadUntilAsync(Method.BasicDeliver);
        await clients[0].ReadUntilAsync(Method.ChannelOpenOk);
        var delivery = new FieldReader(await clients[2].ReadUntilAsync(Method.BasicDeliver));
        var (_, _, isRedelivered) = (delivery.Text(), delivery.LongLong(), delivery.Bit());
        Assert.False(isRedelivered);
        await EndAsync(gateway, clients);
    }

    private static ReadOnlySpan<byte> OneAtATime =>
        new FrameWriter().Begin(1, Method.BasicQos).Long(0).Short(1).Octet(0).End().Written.Span;

    private static FrameWriter Open()
    {
        var capabilities = new FieldTable { ["connection.blocked"] = Field.Of(true) };
        return new FrameWriter().Raw(Frame.ProtocolHeader)
            .Begin(0, Method.ConnectionStartOk).Table(new() { ["capabilities"] = Field.Of(capabilities) })
            .Text("ANONYMOUS").LongBytes([]).Text("en_US").End()
            .Begin(0, Method.ConnectionTuneOk).Short(0).Long(0).Short(0).End()
            .Begin(0, Method.ConnectionOpen).Text("/").Text("").Octet(0).End()
            .Begin(1, Method.ChannelOpen).Text("").End()
            .Begin(2, Method.ChannelOpen).Text("").End()
            .Begin(3, Method.ChannelOpen).Text("").End();
    }

    private static FrameWriter Body(FrameWriter frames, int channel) =>
        frames.BeginFrame(Frame.BodyType, channel).Raw(new byte[BodyBytes]).End();

    private static async Task EndAsync(AmqpGateway gateway, IEnumerable<PipeClient> clients)
    {
        var codes = await Task.WhenAll(clients.Select(static one => one.ReadToEndAsync()));
        Assert.All(codes, static code => Assert.Equal(0, (int)code));
        var large = gateway.Budget.Large;
        Assert.True(large.Incoming.IsIdle && large.Outgoing.IsIdle && large.Overdraft.IsIdle);
        Assert.Equal(0, gateway.Budget.Used);
    }

    private FrameWriter Header(FrameWriter frames, int channel)
    {
        frames.Begin(channel, Method.BasicPublish).Short(0).Text("").Text(Host).Octet(0).End();
        new Message("", Host) { Body = new byte[BodyBytes] }.WriteHeader(frames, channel);
        return frames;
    }

    /// <summary>A client that has reserved a body on channel 1, and sent none of it.</summary>
    private async Task<PipeClient> BeginBodyAsync(AmqpGateway gateway)
    {
        var frames = Header(Open(), 1).Begin(3, Method.ConfirmSelect).Octet(0).End();
        var client = new PipeClient(gateway, frames.Written.Span);
        await client.ReadUntilAsync(Method.ConfirmSelect + 1);
        return client;
    }

    private AmqpGateway GatewayWith(AmqpOptions options) =>
        Cluster.Services[0].GetRequiredService<AmqpGateway>() with { Options = options, Budget = new(options) };

    private async Task<RabbitMQ.Client.IChannel> DeclareAsync()
    {
        var channel = await OpenAsync(broker: 1, host: "/");
        await channel.DeclareAsync(Host);
        return channel;
    }
}
