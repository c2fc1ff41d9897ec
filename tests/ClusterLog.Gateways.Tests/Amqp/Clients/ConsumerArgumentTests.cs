using System.Threading.Channels;
using ClusterLog.Gateways.Tests.Amqp.Clusters;
using ClusterLog.Gateways.Tests.Clusters;
using RabbitMQ.Client;
using static ClusterLog.Gateways.Tests.Amqp.Clusters.Rabbit;

namespace ClusterLog.Gateways.Tests.Amqp.Clients;

public sealed class ConsumerArgumentTests(SharedCluster shared) : AmqpTest(shared)
{
    [Theory]
    [InlineData(5, 0)]
    [InlineData(0, -5)]
    public async Task Priority_AcrossBrokers_GivesTheLowerOneOnlyWhatExceedsTheHigherOnesCredit(int higher, int lower)
    {
        await One.DeclareAsync("q");
        await One.BasicQosAsync(0, 4, false);
        var high = await ListenAsync(One, higher);
        await One.FillAsync("q", "a");
        Assert.Equal("a", (await high.NextAsync()).Body);
        var low = await ListenAsync(Two, lower);

        await One.FillAsync("q", "bcdef");

        Assert.Equal("ef", (await low.NextAsync()).Body + (await low.NextAsync()).Body);
        Assert.Equal("bc", (await high.NextAsync()).Body + (await high.NextAsync()).Body);
        Assert.Equal("d", (await high.NextAsync()).Body);
    }

    [Theory]
    [InlineData("quorum", true)]
    [InlineData("classic", false)]
    public async Task SingleActiveConsumer_WithAHigherPriority_TakesOverAQuorumQueue(string type, bool takesOver)
    {
        await One.DeclareAsync("q", ("x-queue-type", type), ("x-single-active-consumer", true));
        await One.BasicQosAsync(0, 1, false);
        var first = await ListenAsync(One, priority: 0);
        await One.FillAsync("q", "ab");
        var held = await first.NextAsync();
        var (second, high) = (await ListenAsync(await OpenAsync(), priority: 0), await ListenAsync(Two, priority: 1));
        Assert.Equal((1u, 0), (await One.MessageCountAsync("q"), high.Count));

        await One.BasicAckAsync(held.Tag, false);

        Assert.Equal("b", (await (takesOver ? high : first).NextAsync()).Body);
        Assert.Equal(0, first.Count + second.Count + high.Count);
    }

    [Theory]
    [InlineData(20, null, 20)]
    [InlineData(3_600_000, 30, 30)]
    public async Task Timeout_OfTheQueueOrConsumer_ClosesTheChannelAndRequeues(int ofQueue, int? own, int used)
    {
        await One.DeclareAsync("q", ("x-consumer-timeout", ofQueue));
        await One.FillAsync("q", "ab");
        await Two.ListenAsync("q", arguments: Table(("x-consumer-timeout", own)));

        await GatewayCluster.UntilAsync(() => Task.FromResult(Two.IsClosed));

        var expected = $"PRECONDITION_FAILED - delivery acknowledgement on channel {Two.ChannelNumber} timed out. "
            + $"Timeout value used: {used} ms. This timeout value can be configured, see consumers doc guide to learn "
            + "more";
        var reason = Two.CloseReason!;
        Assert.Equal((406, expected, 0), (reason.ReplyCode, reason.ReplyText, reason.ClassId));
        Assert.True((await One.BasicGetAsync("q", autoAck: true))!.Redelivered);
        Assert.Equal("b", await One.DrainAsync("q"));
    }

    private static Task<ChannelReader<Delivery>> ListenAsync(IChannel channel, int priority) =>
        channel.ListenAsync("q", arguments: Table(("x-priority", priority)));
}
