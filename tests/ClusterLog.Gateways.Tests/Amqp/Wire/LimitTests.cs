using ClusterLog.Amqp.Connections;
using ClusterLog.Amqp.Model;
using ClusterLog.Gateways.Tests.Amqp.Clusters;
using ClusterLog.Gateways.Tests.Clusters;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Gateways.Tests.Amqp.Wire;

public sealed class LimitTests(SharedCluster shared) : AmqpTest(shared)
{
    private AmqpGateway Gateway => Cluster.Services[0].GetRequiredService<AmqpGateway>();

    [Fact]
    public async Task SilentClients_AreDisconnected()
    {
        var idle = new PipeClient(Gateway, Samples.Open(heartbeat: 1).Written.Span);
        var mute = new PipeClient(Gateway with { Options = Gateway.Options with { HandshakeTimeout = TimeSpan.Zero } }, Frame.ProtocolHeader);
        Assert.Equal(ReplyCode.ConnectionForced, await mute.ReadToEndAsync(hangsUp: false));
        Assert.Equal(ReplyCode.ConnectionForced, await idle.ReadToEndAsync(hangsUp: false));
        Assert.NotEqual(0, idle.Heartbeats);
    }

    [Theory]
    [InlineData(1 << 30, 40)]
    [InlineData(4 << 20, 8)]
    public async Task UnfinishedMessages_OverTheConnectionsOrBrokersLimit_CloseTheConnection(int memory, int channels)
    {
        var (frames, gateway) = (Samples.Open(), Gateway with { Budget = new(new(1 << 20, memory)) });
        for (var channel = 2; channel < channels; channel++)
        {
            frames.Begin(channel, Method.ChannelOpen).Text("").End().Begin(channel, Method.BasicPublish).Raw(new byte[5]).End()
                .BeginFrame(Frame.HeaderType, channel).Short(60).Short(0).LongLong(1_000_000).Short(0).End();
        }

        Assert.Equal(ReplyCode.ResourceError, await new PipeClient(gateway, frames.Written.Span).ReadToEndAsync());
        Assert.Equal(0, gateway.Budget.Used);
    }

    [Fact]
    public async Task ConsumerThatDoesNotRead_LeavesTheBacklogToOthersAndLosesNothing()
    {
        var channel = await OpenAsync(host: "/");
        await channel.DeclareAsync(Host);
        var stalled = new PipeClient(Gateway, Samples.Open().Consume(Host).Written.Span);
        for (var i = 0; i < 20; i++)
        {
            await channel.SendAsync(Host, new('x', 500_000));
        }

        await GatewayCluster.UntilAsync(async () => await channel.MessageCountAsync(Host) < 20);
        Assert.InRange(await channel.MessageCountAsync(Host), 12u, 20u);
        await stalled.ReadToEndAsync();
        Assert.Equal(20u, await channel.MessageCountAsync(Host));
    }
}
