using System.Text;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Client;
using static ClusterLog.Broker.Tests.Services.Queues.TestQueue;

namespace ClusterLog.Broker.Tests.Cluster;

/// <summary>A grown topic with durability=memory, whose parent has lost its records below the split offset.</summary>
public sealed class ShortParentTests(DefaultBroker broker) : IClassFixture<DefaultBroker>, IAsyncDisposable
{
    private const int TimeoutMs = 60_000;
    private const long Split = 5;

    private readonly string _topic = $"short{Guid.NewGuid():N}";
    private readonly ClusterLogClient _client = broker.Cluster.CreateClient();

    public ValueTask DisposeAsync() => _client.DisposeAsync();

    [Fact(Timeout = TimeoutMs)]
    public async Task Group_WithoutAnotherWriteToTheParent_ReadsTheChild()
    {
        await CreateAsync();
        await ProduceAsync(1, "child");

        await using var member = _client.JoinGroup(
            new() { Group = _topic, Topics = [_topic], WhenNotCommitted = OffsetResetPolicy.Earliest });

        var record = await member.ConsumeAsync(Cancelled).FirstAsync(Cancelled);
        Assert.Equal("child", Encoding.UTF8.GetString(record.Value!.Value.Span));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Subscription_AfterAChangeToDisk_GetsOnlyRecordsAndFinishes()
    {
        await CreateAsync();
        await UntilAsync(async () => (await _client.GetLog(_topic, 0).DescribeAsync(Cancelled)).EndOffset == Split);
        await _client.Admin.AlterTopicAsync(_topic, Parse("durability=disk"), Cancelled);
        await UntilAsync(() => Task.FromResult(
            broker.Cluster[1].Metadata.Snapshot.Topics[_topic].Partitions.All(static one => !one.IsDurabilityPending)));
        await _client.Admin.CreateSubscriptionAsync(_topic, _topic, cancellationToken: Cancelled);
        await ProduceAsync(0, "later");

        await using var worker = _client.OpenWorker(_topic);
        var received = await worker.ReceiveAsync(10, cancellationToken: Cancelled);
        while (received.Count == 0)
        {
            received = await worker.ReceiveAsync(10, cancellationToken: Cancelled);
        }

        await worker.AckAsync(received, Cancelled);

        Assert.Equal("later", Values(received));
        Assert.Equal(Split, received[0].Record.Offset.Value);
        await UntilAsync(async () => (await _client.Admin.DescribeSubscriptionAsync(_topic, Cancelled)).Partitions
            .Any(static partition => partition.LowWatermark.Value == Split + 1));
    }

    private async Task CreateAsync()
    {
        var config = new TopicConfig { Durability = Durability.Memory, Splits = new([new(2, [Split])]) };
        await broker.Cluster[1].MetadataService.ChangeAsync(
            new CreateTopicCommand(_topic, 2, 1, Random.Shared.NextInt64(1, long.MaxValue), []) { Config = config },
            Cancelled);
    }

    private async Task ProduceAsync(int partition, string value)
    {
        await using var producer = _client.CreateProducer();
        var record = new ProducerRecord(_topic, Encoding.UTF8.GetBytes(value)) { Partition = partition };
        await producer.ProduceAsync(record, Cancelled);
    }
}
