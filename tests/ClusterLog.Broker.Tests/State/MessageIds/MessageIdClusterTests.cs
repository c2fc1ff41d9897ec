using System.Text;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.State.MessageIds;

/// <summary>Records with message ids, from clients to real brokers and back.</summary>
public sealed class MessageIdClusterTests
{
    private const string Topic = "payments";

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Record_WhoseIdIsThere_IsNotStored_AlsoAfterARestartOfAllBrokers()
    {
        await using var cluster = await TestCluster.StartAsync(3, Cancelled, TestCluster.KeepLeaders);
        await cluster.WaitUntilLevelAsync(FeatureLevel.QueueControl, Cancelled);
        await using var client = cluster.CreateClient();
        await CreateAsync(client, ("deduplication.window", "7d"));
        var first = await SendAllAsync(client, "first");
        Assert.All(first, report => Assert.False(report.IsDuplicate));
        Assert.Equal(3, first.Select(report => report.Partition).Distinct().Count());

        Assert.All((await SendAllAsync(client, "second")).Zip(first), AssertSame);
        foreach (var id in cluster.Ids)
        {
            await cluster.StopBrokerAsync(id, abruptly: true);
        }

        await Task.WhenAll(cluster.Ids.Select(id => cluster.StartBrokerAsync(id, Cancelled)));
        Assert.All((await SendAllAsync(client, "third")).Zip(first), AssertSame);

        var read = new List<ConsumedRecord>();
        await foreach (var record in client.ConsumeAsync(new ConsumeOptions { Topic = Topic, UntilEnd = true }, Cancelled))
        {
            read.Add(record);
        }

        Assert.All(read, record => Assert.Equal("first", Encoding.UTF8.GetString(record.Value!.Value.Span)));
        Assert.Equal(Ids.Order(), read.Select(record => record.MessageId!).Order());

        static void AssertSame((DeliveryReport Later, DeliveryReport First) sent)
        {
            Assert.True(sent.Later.IsDuplicate);
            Assert.Equal((sent.First.Partition, sent.First.Offset), (sent.Later.Partition, sent.Later.Offset));
        }
    }

    [Fact]
    public async Task Ids_BeyondWhatMemoryHasRoomFor_AreKnownFromFiles()
    {
        await using var cluster = await TestCluster.StartAsync(1, Cancelled, static options => options.Limits.MessageIdsInMemoryMax = 1_000);
        await cluster.WaitUntilLevelAsync(FeatureLevel.QueueControl, Cancelled);
        await using var client = cluster.CreateClient();
        await CreateAsync(client);
        var first = await SendAllAsync(client, "first", 10_000);
        Assert.All(first, report => Assert.False(report.IsDuplicate));
        Assert.True(Directory.Exists(Path.Combine(cluster.OptionsOf(1).DataDirectory, "message-ids")));
        Assert.All((await SendAllAsync(client, "second", 10_000)).Zip(first), sent =>
        {
            Assert.True(sent.First.IsDuplicate);
            Assert.Equal((sent.Second.Partition, sent.Second.Offset), (sent.First.Partition, sent.First.Offset));
        });
    }

    [Fact]
    public async Task Ids_WhenTheTopicGetsMorePartitions_CountAnewOnceWhereTheyGoToAnother()
    {
        await using var cluster = await TestCluster.StartAsync(1, Cancelled);
        await cluster.WaitUntilLevelAsync(FeatureLevel.QueueControl, Cancelled);
        await using var client = cluster.CreateClient();
        await CreateAsync(client);
        var first = await SendAllAsync(client, "first");
        var refused = await Assert.ThrowsAsync<ClusterLogException>(() => client.Admin.ResizeTopicAsync(Topic, 4, cancellationToken: Cancelled));
        Assert.Contains("deduplication.window", refused.Message, StringComparison.Ordinal);
        await client.Admin.ForceResizeTopicAsync(Topic, partitions: 4, cancellationToken: Cancelled);

        await using var later = cluster.CreateClient();
        var second = await SendAllAsync(later, "second");
        Assert.Equal(first.Zip(second, (one, other) => one.Partition == other.Partition), second.Select(report => report.IsDuplicate));
        Assert.Equal(2, second.DistinctBy(report => report.IsDuplicate).Count());
        Assert.All(await SendAllAsync(later, "third"), report => Assert.True(report.IsDuplicate));
    }

    [Fact]
    public async Task Window_OfATopic_IsRefusedAboveSevenDays_AndWithZeroEveryRecordIsStored()
    {
        await using var cluster = await TestCluster.StartAsync(1, Cancelled);
        await cluster.WaitUntilLevelAsync(FeatureLevel.QueueControl, Cancelled);
        await using var client = cluster.CreateClient();
        var refused = await Assert.ThrowsAsync<ClusterLogException>(() => CreateAsync(client, ("deduplication.window", "8d")));
        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
        await CreateAsync(client, ("deduplication.window", "0"));
        Assert.All(await SendAllAsync(client, "first"), report => Assert.False(report.IsDuplicate));
        Assert.All(await SendAllAsync(client, "second"), report => Assert.False(report.IsDuplicate));
    }

    [Fact]
    public async Task RecordWithAnId_ForACompactedTopic_IsRefusedInWords()
    {
        await using var cluster = await TestCluster.StartAsync(1, Cancelled);
        await cluster.WaitUntilLevelAsync(FeatureLevel.QueueControl, Cancelled);
        await using var client = cluster.CreateClient();
        await CreateAsync(client, ("cleanup", "compact"));
        await using var producer = client.CreateProducer();
        var refused = await Assert.ThrowsAsync<ClusterLogException>(
            () => producer.ProduceAsync(new ProducerRecord(Topic, new byte[1]) { Key = new byte[1], MessageId = "a" }, Cancelled));
        Assert.Equal(ErrorCode.InvalidBatch, refused.Code);
        Assert.Contains("the topic is compacted", refused.Message, StringComparison.Ordinal);
    }

    private static IEnumerable<string> Ids => IdsOf(40);

    private static IEnumerable<string> IdsOf(int count) => Enumerable.Range(0, count).Select(number => $"payment-{number}");

    private static async Task CreateAsync(ClusterLogClient client, params (string Name, string Value)[] settings) =>
        await client.Admin.CreateTopicAsync(
            Topic,
            new CreateTopicOptions { Partitions = 3, Config = settings.ToDictionary(one => one.Name, one => one.Value) },
            Cancelled);

    /// <summary>One record of each id, from a producer of its own.</summary>
    private static async Task<DeliveryReport[]> SendAllAsync(ClusterLogClient client, string value, int count = 40)
    {
        await using var producer = client.CreateProducer(new ProducerOptions { Compression = CompressionType.Gzip });
        return await Task.WhenAll(IdsOf(count).Select(id =>
            producer.ProduceAsync(new ProducerRecord(Topic, Encoding.UTF8.GetBytes(value)) { MessageId = id }, Cancelled)));
    }
}
