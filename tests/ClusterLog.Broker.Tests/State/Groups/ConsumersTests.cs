using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.Tests.State.Groups;

/// <summary>The client library's consumers in a group that real brokers coordinate.</summary>
public sealed class ConsumersTests
{
    private const int Partitions = 6;

    private readonly ConcurrentDictionary<(int Partition, int Value), int> _processed = new();

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Consumers_ThatComeAndGoWhileTheCoordinatorDies_ProcessEveryRecord()
    {
        await using var cluster = await TestCluster.StartAsync(3, Cancelled);
        await using var client = cluster.CreateClient();
        await client.Admin.CreateTopicAsync("t", Partitions, cancellationToken: Cancelled);
        await using var producer = client.CreateProducer();
        await using var probe = new RawMember(cluster, "g", "nobody", Cancelled);
        await using var stays = client.JoinGroup(Options());
        var staying = ConsumeAsync(stays);
        await SendAsync(producer, 0, 100);
        var leaves = client.JoinGroup(Options());
        var leaving = ConsumeAsync(leaves);
        await SendAsync(producer, 100, 200);
        await UntilAsync(() => stays.Assignment.Count == Partitions / 2 && leaves.Assignment.Count == Partitions / 2);

        // Whoever has partitions keeps them, and goes on.
        var kept = stays.Assignment.Select(static partition => (partition.Partition, partition.Epoch)).ToArray();
        await cluster.StopBrokerAsync(await probe.CoordinatorAsync(), abruptly: true);
        await SendAsync(producer, 200, 300);
        await UntilAsync(() => _processed.Count == 300 * Partitions);
        Assert.Equal(kept, stays.Assignment.Select(static partition => (partition.Partition, partition.Epoch)));

        await leaves.DisposeAsync();
        await leaving;
        await SendAsync(producer, 300, 400);
        await UntilAsync(() => _processed.Count == 400 * Partitions);
        await stays.DisposeAsync();
        await staying;
        var described = await GroupsTests.DescribeAsync(probe);
        Assert.Equal(GroupState.Empty, described.State);
        Assert.Equal(Enumerable.Repeat(400L, Partitions), described.Offsets.Select(static committed => committed.Offset));
    }

    private static GroupConsumerOptions Options() => new() { Group = "g", Topics = ["t"] };

    private async Task ConsumeAsync(GroupConsumer consumer)
    {
        await foreach (var record in consumer.ConsumeAsync(Cancelled))
        {
            var value = int.Parse(Encoding.UTF8.GetString(record.Value!.Value.Span), CultureInfo.InvariantCulture);
            _processed.AddOrUpdate((record.Partition.Partition, value), 1, static (_, times) => times + 1);
        }
    }

    private static Task<DeliveryReport[]> SendAsync(Producer producer, int from, int to) => Task.WhenAll(
        Enumerable.Range(0, Partitions).SelectMany(partition => Enumerable.Range(from, to - from).Select(value =>
            producer.ProduceAsync(
                new ProducerRecord { Topic = "t", Partition = partition, Value = Encoding.UTF8.GetBytes($"{value}") }, Cancelled))));

    private static async Task UntilAsync(Func<bool> condition)
    {
        while (!condition())
        {
            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, Cancelled);
        }
    }
}
