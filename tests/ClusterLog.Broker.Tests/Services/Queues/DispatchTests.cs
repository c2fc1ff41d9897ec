using System.Text;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Broker.Tests.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Tests.Services.Queues;

/// <summary>Fairness and priorities over real connections, with requests as released clients send them.</summary>
public sealed class DispatchTests(DefaultBroker broker) : IClassFixture<DefaultBroker>
{
    private const int LongMs = 30_000;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(0)]
    [InlineData(4)]
    public async Task Burst_IsSharedByConsumersOnOneConnection(byte priority)
    {
        var name = $"burst{priority}";
        await using var client = await OpenAsync(name, partitions: 2);
        await using var workers = await broker.Cluster.OpenRawAsync(1, Cancelled);
        var poll = RawWorker.Receive(name, name, records: 32, waitMs: LongMs, partitions: [0, 1]);
        for (var id = 1u; id <= 4; id++)
        {
            await workers.SendAsync(100 + id, poll);
        }

        // Requests of a connection start in order, so the four have arrived once this one is answered.
        await workers.AskAsync<DescribeSubscriptionsRequest, DescribeSubscriptionsResponse>(new([name]));
        await ProduceAsync(client, name, partition: 1, priority, count: 20);
        for (var i = 0; i < 4; i++)
        {
            Assert.Equal(5, (await workers.ReceiveAsync())!.Body<ReceiveResponse>().Values().Count());
        }
    }

    [Fact]
    public async Task Receive_TakesTheMostUrgentRecordOfAllItsPartitions()
    {
        await using var client = await OpenAsync("ranks", partitions: 3);
        await ProduceAsync(client, "ranks", partition: 0, priority: 0, count: 2);
        Assert.Equal(["0"], (await NextAsync()).Values());
        await ProduceAsync(client, "ranks", partition: 1, priority: 1);
        await ProduceAsync(client, "ranks", partition: 1, priority: 7);
        await ProduceAsync(client, "ranks", partition: 2, priority: 5);
        await ProduceAsync(client, "ranks", partition: 2, priority: 9);

        foreach (var expected in "97510")
        {
            Assert.Equal([$"{expected}"], (await NextAsync()).Values());
        }

        Task<ReceiveResponse> NextAsync() =>
            client.ReceiveAsync(RawWorker.Receive("ranks", "ranks", partitions: [0, 1, 2]));
    }

    [Fact]
    public async Task RedrivenRecord_KeepsItsPriority()
    {
        await using var client = await OpenAsync("redriven", partitions: 1);
        await ProduceAsync(client, "redriven", partition: 0, priority: 5);
        var done = (await NextAsync()).Leases[0];
        await client.SettleAsync("redriven", "redriven", done.Settled(SettleVerb.Ack));
        await ProduceAsync(client, "redriven", partition: 0, priority: 1);
        await ProduceAsync(client, "redriven", partition: 0, priority: 9);
        var redrive = new SettledItem(done.Offset, 1, 0, SettleVerb.Redeliver, 0, string.Empty);
        Assert.Equal([ErrorCode.None], await client.SettleAsync("redriven", "redriven", redrive));

        foreach (var expected in "951")
        {
            Assert.Equal([$"{expected}"], (await NextAsync()).Values());
        }

        Task<ReceiveResponse> NextAsync() => client.ReceiveAsync(RawWorker.Receive("redriven", "redriven"));
    }

    /// <summary>Produces records whose value is their priority.</summary>
    private static async Task ProduceAsync(RawClient client, string topic, int partition, byte priority, int count = 1)
    {
        using var builder = new RecordBatchBuilder();
        for (var i = 0; i < count; i++)
        {
            builder.Append(1, null, Encoding.UTF8.GetBytes($"{priority}"), delivery: new(priority, 0, string.Empty));
        }

        await client.ProduceAsync(topic, partition, builder.Build(-1, -1, -1).ToArray());
    }

    private async Task<RawClient> OpenAsync(string name, int partitions)
    {
        await broker.Cluster.CreateTopicAsync(name, partitions, replicas: 1, Cancelled);
        var client = await broker.Cluster.OpenRawAsync(1, Cancelled);
        await client.SubscribeAsync(name, name);
        return client;
    }
}
