using ClusterLog.Gateways.Tests.Amqp.Clusters;
using ClusterLog.Gateways.Tests.Clusters;

namespace ClusterLog.Gateways.Tests.Amqp.Clients;

public sealed class SharedPrefetchTests(SharedCluster shared) : AmqpTest(shared)
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Channel_WithoutCredit_LeavesMessagesToOtherConsumers(bool limitsLater)
    {
        await Task.WhenAll(One.DeclareAsync("a"), Two.DeclareAsync("b"));
        await Two.BasicQosAsync(0, (ushort)(limitsLater ? 0 : 1), true);
        var (idle, busy) = (await Two.ListenAsync("b"), await Two.ListenAsync("a"));
        await One.SendAsync("a", "1");
        await busy.NextAsync();
        await Two.BasicQosAsync(0, 1, true);

        await One.SendAsync("b", "2");
        var other = await One.ListenAsync("b");
        Assert.True(await other.NextAsync() is { Body: "2", Redelivered: false });

        await One.BasicCancelAsync("b");
        await One.SendAsync("b", "3");
        await Two.BasicAckAsync(1, false);
        Assert.True(await idle.NextAsync() is { Body: "3", Redelivered: false });
    }

    [Fact]
    public async Task Batch_LargerThanTheRemainingCredit_ReturnsTheRest()
    {
        await Task.WhenAll(One.DeclareAsync("a"), Two.DeclareAsync("b"));
        await One.FillAsync("b", "xyz");
        Assert.Equal("xyz", await One.DrainAsync("b", autoAck: false));
        await Two.BasicQosAsync(0, 3, true);
        var (b, a) = (await Two.ListenAsync("b"), await Two.ListenAsync("a"));
        await One.FillAsync("a", "12");
        Assert.Equal("12", (await a.NextAsync()).Body + (await a.NextAsync()).Body);

        await One.BasicNackAsync(3, true, true);
        Assert.Equal("x", (await b.NextAsync()).Body);
        await GatewayCluster.UntilAsync(async () => await One.MessageCountAsync("b") == 2);
        Assert.Equal("yz", await One.DrainAsync("b"));
    }

    [Fact]
    public async Task Backlogs_BesideAnEmptyQueue_AreAllServed()
    {
        string[] queues = ["a", "b", "c"];
        await One.DeclareAsync("empty");
        await Two.BasicQosAsync(0, 1, true);
        await Two.ListenAsync("empty");
        foreach (var queue in queues)
        {
            await One.DeclareAsync(queue);
            await One.FillAsync(queue, "0123456789");
        }

        var inboxes = new[] { await Two.ListenAsync("a"), await Two.ListenAsync("b"), await Two.ListenAsync("c") };
        var next = inboxes.Select(static inbox => inbox.NextAsync()).ToArray();
        var counts = new int[queues.Length];
        while (counts.Min() < 2)
        {
            var i = Array.IndexOf(next, await Task.WhenAny(next));
            var got = await next[i];
            Assert.Equal(($"{counts[i]++}", false), (got.Body, got.Redelivered));
            Assert.True(counts[i] < 10, $"Queue {queues[i]} was emptied while another one starved.");
            next[i] = inboxes[i].NextAsync();
            await Two.BasicAckAsync(got.Tag, false);
        }
    }

    [Theory]
    [InlineData("py-amqp", 2, 0)]
    [InlineData("another", 1, 2)]
    public async Task Qos_WithoutGlobal_LimitsTheChannelOnlyForPyAmqp(string product, int fromA, int fromB)
    {
        await Task.WhenAll(One.DeclareAsync("a"), Two.DeclareAsync("b"));
        await One.FillAsync("a", "123");
        await One.FillAsync("b", "123");
        var channel = await (await ConnectAsync(product: product)).CreateChannelAsync();
        await channel.BasicQosAsync(0, 1, false);
        var a = await channel.ListenAsync("a");
        await a.NextAsync();
        await channel.BasicQosAsync(0, 2, false);
        await GatewayCluster.UntilAsync(() => Task.FromResult(a.Count == fromA - 1));
        var b = await channel.ListenAsync("b");
        await GatewayCluster.UntilAsync(() => Task.FromResult(b.Count == fromB));
        Assert.Equal("123"[fromA..], await One.DrainAsync("a"));
        Assert.Equal("123"[fromB..], await One.DrainAsync("b"));
    }
}
