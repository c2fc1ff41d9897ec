using System.Text;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Client;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Tests.Records;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Kafka.Tests.Data;

/// <summary>Runs each kind of reader on a batch that is stored as it came, and on one that is transcoded.</summary>
public sealed class StoredFormatTests(SingleBroker cluster)
{
    private const int Count = 6;

    [Theory]
    [InlineData("none", true)]
    [InlineData("lz4", true)]
    [InlineData("lz4", false)]
    public async Task Readers_OfEitherFormat_SeeTheSameRecords(string codec, bool isKept)
    {
        var (topic, dead) = (await cluster.CreateTopicAsync(), await cluster.CreateTopicAsync());
        var settings = new Dictionary<string, string>
        {
            ["filter"] = "kind = 'odd'",
            ["failures.max"] = "1",
            ["dead.letter.topic"] = dead,
        };
        await cluster.Native.Admin.CreateSubscriptionAsync(topic, topic, new() { Settings = settings }, Cancelled);
        using var client = cluster.Connect();

        await ProduceAsync(client, topic, codec, isKept);

        var values = Enumerable.Range(0, Count).Select(ValueOf).ToArray();
        Assert.Equal(values, (await cluster.ReadNativeAsync(topic)).Select(TextOf));
        Assert.Equal(values[2..], cluster.Read(topic, Count - 2, from: 2).Select(static one => one.Message.Value));

        var lookup = new ListOffsetsRequest(-1, 0, [new(topic, [new(0, -1, 1025)])], TimeoutMs: 90_000);
        var found = (await client.AskAsync<ListOffsetsResponse>(lookup)).Topics[0].Partitions[0];
        Assert.Equal((3, 1030), (found.Offset, found.Timestamp));

        await using var worker = cluster.Native.OpenWorker(topic);
        var leased = Assert.Single(await worker.ReceiveAsync(1, Patience, Cancelled));
        Assert.Equal(values[1], TextOf(leased.Record));
        await worker.RejectAsync([leased], "refused", Cancelled);
        await UntilAsync(async () => (await cluster.ReadNativeAsync(dead)).Length > 0);
        Assert.Equal(values[1], TextOf((await cluster.ReadNativeAsync(dead))[0]));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Get_FromEitherFormat_FindsTheLatestValue(bool isKept)
    {
        var topic = NewName();
        using var admin = cluster.Admin();
        await admin.CreateTopicsAsync(
            [new() { Name = topic, NumPartitions = 1, Configs = new() { ["cleanup.policy"] = "compact" } }]);
        using var client = cluster.Connect();

        await ProduceAsync(client, topic, "zstd", isKept);

        var found = await cluster.Native.GetAsync(topic, "k0"u8.ToArray(), Cancelled);
        Assert.Equal(ValueOf(4), TextOf(Assert.NotNull(found)));
    }

    private static string ValueOf(int index) => new((char)('a' + index), 100);

    private static string TextOf(ConsumedRecord record) => Encoding.UTF8.GetString(record.Value!.Value.Span);

    private async Task ProduceAsync(RawClient client, string topic, string codec, bool isKept)
    {
        var plain = SentBatches.Of(Enumerable.Range(0, Count).Select(i => new BatchRecord(
            i,
            1000 + (10 * i),
            Encoding.UTF8.GetBytes($"k{i % 2}"),
            Encoding.UTF8.GetBytes(ValueOf(i)),
            [
                new("kind", Encoding.UTF8.GetBytes(i % 2 == 0 ? "even" : "odd")),
                new(isKept ? "note" : "clusterlog.note", null),
            ])));
        var sent = SentBatches.Compress(plain, codec);
        var request = RawClient.Produce(topic, sent);
        await UntilAsync(async () =>
            (await client.AskAsync<ProduceResponse>(request)).Topics[0].Partitions[0].Error == KafkaError.None);

        var services = cluster.Services[1];
        var storedBytes = await services.AskLeaderAsync(
            services.Metadata.Snapshot.FindPartition(topic, 0)!, static (Partition one) => one.SizeBytes);
        Assert.Equal(isKept, storedBytes == sent.Length - KafkaBatch.WireHeaderBytes + KafkaBatch.RecordsAt);
    }
}
