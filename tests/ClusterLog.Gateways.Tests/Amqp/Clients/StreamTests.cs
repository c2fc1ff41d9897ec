using System.Threading.Channels;
using ClusterLog.Gateways.Tests.Amqp.Clusters;
using ClusterLog.Gateways.Tests.Clusters;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;
using static ClusterLog.Gateways.Tests.Amqp.Clusters.Rabbit;

namespace ClusterLog.Gateways.Tests.Amqp.Clients;

public sealed class StreamTests(SharedCluster shared) : AmqpTest(shared)
{
    [Fact]
    public async Task Consumers_ReadFromTheirOwnOffsets_AndRemoveNothing()
    {
        await One.DeclareAsync("s", ("x-queue-type", "stream"), ("x-max-age", "7D"));
        await One.FillAsync("s", "abc");
        await Two.BasicQosAsync(0, 1, false);
        (object? Start, string Expected)[] cases =
        [
            ("first", "a0b1c2d3"), (1, "b1c2d3"), ("last", "c2d3"), (null, "d3"), (99, "d3"),
            ("1h", "a0b1c2d3"), (new AmqpTimestamp(0), "a0b1c2d3"),
        ];
        List<ChannelReader<string>> inboxes = [];
        foreach (var (start, _) in cases)
        {
            inboxes.Add(await ReadAsync(start));
        }

        await One.SendAsync("s", "d");

        foreach (var ((_, expected), inbox) in cases.Zip(inboxes))
        {
            var read = "";
            while (read.Length < expected.Length)
            {
                read += await inbox.ReadAsync().AsTask().WaitAsync(Patience);
            }

            Assert.Equal(expected, read);
        }

        var stream = await Two.QueueDeclarePassiveAsync("s");
        Assert.Equal((4u, (uint)cases.Length), (stream.MessageCount, stream.ConsumerCount));
        await Two.QueueDeleteAsync("s");
        await GatewayCluster.UntilAsync(async () => !(await Cluster.Client.Admin.ListTopicsAsync())
            .Any(topic => topic.Name.Contains(Host, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Purge_ByANativeClient_IsRefused()
    {
        await One.DeclareAsync("s", ("x-queue-type", "stream"));

        var error = await Assert.ThrowsAsync<Client.ClusterLogException>(
            () => Cluster.Client.Admin.Queues.PurgeAsync(Protocol.QueueNames.Of("s", Host)));

        Assert.Contains("is an AMQP stream", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task WhatAStreamCannotDo_GetsRabbitMqsCodes()
    {
        await One.DeclareAsync("s", ("x-queue-type", "stream"));
        await One.DeclareAsync("q");
        var offset = Table(("x-stream-offset", "first"));
        (int, Func<IChannel, Task>)[] cases =
        [
            (540, static channel => channel.BasicGetAsync("s", true)),
            (540, static channel => channel.QueuePurgeAsync("s")),
            (406, static channel => channel.DeclareAsync("s")),
            (406, static channel => channel.DeclareAsync("t", ("x-queue-type", "stream"), ("x-message-ttl", 5))),
            (406, static channel => channel.DeclareAsync("t", ("x-max-age", "7D"))),
            (406, channel => channel.BasicConsumeAsync("q", true, "", offset, new AsyncEventingBasicConsumer(channel))),
        ];
        foreach (var (code, call) in cases)
        {
            await FailsAsync(code, async () => await call(await OpenAsync(1)));
        }
    }

    /// <summary>Yields each body with its offset. It requeues every message, which a stream takes for an ack.</summary>
    private async Task<ChannelReader<string>> ReadAsync(object? start)
    {
        var (inbox, consumer) = (Channel.CreateUnbounded<string>(), new AsyncEventingBasicConsumer(Two));
        consumer.ReceivedAsync += async (_, got) =>
        {
            inbox.Writer.TryWrite($"{Text(got.Body)}{got.BasicProperties.Headers!["x-stream-offset"]}");
            await Two.BasicRejectAsync(got.DeliveryTag, requeue: true);
        };
        await Two.BasicConsumeAsync("s", false, "", start is null ? null : Table(("x-stream-offset", start)), consumer);
        return inbox.Reader;
    }
}
