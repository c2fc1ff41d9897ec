using ClusterLog.Gateways.Tests.Amqp.Clusters;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol;
using RabbitMQ.Client;
using static ClusterLog.Gateways.Tests.Amqp.Clusters.Rabbit;

namespace ClusterLog.Gateways.Tests.Amqp.Clients;

/// <summary>A queue that is deleted still sends the dead letters that it owes, and its name is free at once.</summary>
public sealed class RetiredQueueTests(SharedCluster shared) : AmqpTest(shared)
{
    private static readonly (string, object?)[] ToWork =
        [("x-dead-letter-exchange", ""), ("x-dead-letter-routing-key", "work")];

    [Theory]
    [Trait("Category", "Sweep")]
    [InlineData("expiry")]
    [InlineData("auto-delete")]
    [InlineData("owner")]
    public async Task DelayQueue_ThatGoesBeforeItsMessagesAreDue_StillDeliversThem(string end)
    {
        await One.DeclareAsync("work");
        var owner = await ConnectAsync();
        var channel = await owner.CreateChannelAsync(new(true, true));
        var arguments = Table([("x-message-ttl", 4_000), .. ToWork]);
        if (end == "expiry")
        {
            arguments["x-expires"] = 1_500;
        }

        await channel.QueueDeclareAsync("wait", true, end == "owner", end == "auto-delete", arguments);
        await channel.FillAsync("wait", "abc");
        if (end == "auto-delete")
        {
            // It leaves with one message unacknowledged.
            await channel.BasicQosAsync(0, 1, global: false);
            await (await channel.ListenAsync("wait")).NextAsync();
            await channel.BasicCancelAsync("wait");
        }
        else
        {
            await owner.CloseAsync();
        }

        await GatewayCluster.UntilAsync(async () => !(await SubscriptionsAsync()).Contains("wait"));
        Assert.Equal(0u, (await Two.DeclareAsync("wait")).MessageCount);

        var inbox = await One.ListenAsync("work", autoAck: true);
        Delivery[] arrived = [await inbox.NextAsync(), await inbox.NextAsync(), await inbox.NextAsync()];
        Assert.Equal(["a", "b", "c"], arrived.Select(static message => message.Body).Order());
        Assert.Equal("wait", Text(arrived[0].Properties.Headers!["x-first-death-queue"]));
        await UntilOnlyAsync("wait", "work");
    }

    [Fact]
    public async Task Delete_RightAfterRejects_KeepsTheirLetters_AndReportsTheRest()
    {
        await One.DeclareAsync("work");
        await One.DeclareAsync("q", ToWork);
        await One.FillAsync("q", "abcde");
        var tags = new List<ulong>();
        for (var i = 0; i < 3; i++)
        {
            tags.Add((await One.BasicGetAsync("q", autoAck: false))!.DeliveryTag);
        }

        await One.BasicNackAsync(tags[^1], multiple: true, requeue: false);
        Assert.Equal(2u, await One.QueueDeleteAsync("q"));

        await GatewayCluster.UntilAsync(async () => await Two.MessageCountAsync("work") == 3);
        await UntilOnlyAsync("work");
        Assert.Equal("abc", await Two.DrainAsync("work"));
    }

    [Fact]
    public async Task ExclusiveQueue_WithMessagesThatNeverExpire_GoesWithThem()
    {
        await One.DeclareAsync("work");
        var owner = await ConnectAsync();
        var channel = await owner.CreateChannelAsync(new(true, true));
        await channel.QueueDeclareAsync("q", false, exclusive: true, false, Table(ToWork));
        await channel.FillAsync("q", "abc");
        await channel.BasicRejectAsync((await channel.BasicGetAsync("q", autoAck: false))!.DeliveryTag, requeue: false);

        await owner.CloseAsync();

        await UntilOnlyAsync("work");
        await GatewayCluster.UntilAsync(async () => await Two.MessageCountAsync("work") == 1);
        Assert.Equal("a", await Two.DrainAsync("work"));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Letter_AtLeastOnceWithoutARoute_WaitsForAQueue()
    {
        await One.DeclareAsync("probe");
        await One.ExchangeDeclareAsync("dlx", "direct", durable: true);
        await One.QueueBindAsync("probe", "dlx", "probe");
        await One.DeclareAsync(
            "q", ("x-dead-letter-exchange", "dlx"), ("x-dead-letter-strategy", "at-least-once"),
            ("x-overflow", "reject-publish"), ("x-message-ttl", 1));
        await One.ExchangeDeclareAsync("in", "fanout", durable: true);
        await One.QueueBindAsync("q", "in", "");
        await One.BasicPublishAsync("in", "late", "a"u8.ToArray());
        await One.BasicPublishAsync("in", "probe", "b"u8.ToArray());

        // Letters are forwarded in order, so the first one has found no queue by now.
        await GatewayCluster.UntilAsync(async () => await Two.MessageCountAsync("probe") == 1);
        await One.DeclareAsync("late");
        await One.QueueBindAsync("late", "dlx", "late");

        await GatewayCluster.UntilAsync(async () => await Two.MessageCountAsync("late") == 1);
        Assert.Equal(("a", "b"), (await Two.DrainAsync("late"), await Two.DrainAsync("probe")));
    }

    private Task UntilOnlyAsync(params string[] queues) =>
        GatewayCluster.UntilAsync(async () => (await SubscriptionsAsync()).SequenceEqual(queues));

    private async Task<List<string>> SubscriptionsAsync()
    {
        var all = await Cluster.Client.Admin.ListSubscriptionsAsync();
        var prefix = QueueNames.PrefixOf(Host);
        var own = all.Select(static one => one.Name).Where(name => name.StartsWith(prefix, StringComparison.Ordinal));
        return [.. own.Select(name => name[prefix.Length..]).Order(StringComparer.Ordinal)];
    }
}
