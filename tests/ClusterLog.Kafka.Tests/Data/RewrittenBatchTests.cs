using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation.Features;
using static ClusterLog.Kafka.Tests.Data.KafkaTopics;
using NativeClient = ClusterLog.Broker.Tests.Native.RawClient;

namespace ClusterLog.Kafka.Tests.Data;

/// <summary>A Kafka producer's batch that becomes a native one keeps its codec, at rest and in fetches.</summary>
public sealed class RewrittenBatchTests(RewrittenBatchTests.CompactingBroker cluster)
    : IClassFixture<RewrittenBatchTests.CompactingBroker>
{
    private const int Half = BatchRecords / 2;
    private const int CodecAt = 22;

    public static TheoryData<CompressionType> Codecs =>
        [CompressionType.Gzip, CompressionType.Snappy, CompressionType.Lz4, CompressionType.Zstd];

    [Theory]
    [MemberData(nameof(Codecs))]
    [Trait("Category", "Sweep")]
    public async Task Compaction_ThatRemovesRecords_KeepsTheCodec(CompressionType codec)
    {
        var topic = NewName();
        var config = new Dictionary<string, string> { ["cleanup"] = "compact" };
        await cluster.Native.Admin.CreateTopicAsync(topic, new() { Partitions = 1, Config = config }, Cancelled);
        await FillAsync(cluster, topic, NameOf(codec), batches: 1);

        await FillAsync(cluster, topic, NameOf(codec), batches: 1, from: Half);
        await UntilAsync(async () => (await cluster.ReadNativeAsync(topic)).Length == Half + BatchRecords);

        await AssertFirstBatchAsync(topic, codec, records: Half);
        Assert.Equal(
            Enumerable.Range(0, Half + BatchRecords).Select(key => (key < Half ? key : key + Half, ValueAt(key))),
            cluster.Read(topic, Half + BatchRecords).Select(read => ((int)read.Offset.Value, read.Message.Value!)));
    }

    [Theory]
    [MemberData(nameof(Codecs))]
    public async Task Restore_OfExportedBatches_KeepsTheCodec(CompressionType codec)
    {
        var (topic, copy) = (await CreateAsync(cluster, NameOf(codec), batches: 1), NewName());

        await CopyAsync(topic, copy, restoreId: (int)codec);

        await AssertFirstBatchAsync(copy, codec, records: BatchRecords);
        Assert.Equal(
            Enumerable.Range(0, BatchRecords).Select(offset => ValueAt(offset)),
            cluster.Read(copy, BatchRecords).Select(read => read.Message.Value));
    }

    private static string NameOf(CompressionType codec) => $"{codec}".ToLowerInvariant();

    private async Task AssertFirstBatchAsync(string topic, CompressionType codec, int records)
    {
        await using var client = await ConnectAsync();
        var read = await client.AskAsync<FetchRequest, FetchResponse>(RawFrames.Fetch(topic, 0, 0));
        Assert.True(RecordBatchHeader.TryRead(read.Partitions[0].Batches[0].FirstSpan, out var stored));
        Assert.Equal(
            (false, codec, records), (stored.Attributes.IsKafka, stored.Attributes.Compression, stored.RecordCount));

        var fetched = (await FetchAsync(cluster, RawClient.Fetch(topic)))[0];
        Assert.Equal(codec, (CompressionType)fetched.Span[CodecAt]);
        Assert.InRange(fetched.Length, 1, stored.PlainBytes / 10);
    }

    /// <summary>Makes the calls of a backup and of its restore under a new name.</summary>
    private async Task CopyAsync(string topic, string copy, long restoreId)
    {
        await using var client = await ConnectAsync();
        var id = cluster.Hosts[0].Metadata.Snapshot.Topics[topic].Id;
        var metadata = await client.AskAsync<ExportClusterRequest, ExportClusterResponse>(new());
        var progress = await client.AskAsync<ExportPartitionRequest, ExportPartitionResponse>(
            new(topic, 0, id, ExportStep.Progress, HoldId: 1));
        var exported = await client.AskAsync<ExportRecordsRequest, FetchResponse>(new(topic, 0, id, 0, 1 << 20));

        var restore = new RestoreClusterRequest(restoreId, metadata.State, [topic], copy, 0, Finish: false);
        var begun = await client.AskAsync<RestoreClusterRequest, RestoreClusterResponse>(restore);
        var import = new ImportPartitionRequest(copy, 0, begun.Topics[0].Id, begun.MetadataVersion, [], default, 0);

        // The new partition has to elect its leader first.
        await UntilAsync(async () => (await client.TryAskAsync(import)).Error == ErrorCode.None);
        await client.AskAsync<ImportPartitionRequest, ImportPartitionResponse>(
            import with { Batches = exported.Partitions[0].Batches });
        await client.AskAsync<ImportPartitionRequest, ImportPartitionResponse>(import with { State = progress.State });
        await client.AskAsync<RestoreClusterRequest, RestoreClusterResponse>(restore with { Finish = true });
    }

    /// <summary>A client that gets batches as they are stored.</summary>
    private async Task<NativeClient> ConnectAsync()
    {
        var client = await NativeClient.ConnectAsync(cluster.Hosts[0].ClientEndPoint, Cancelled);
        var handshake = RawFrames.Handshake with { ReadsKafkaBatches = true };
        await client.AskAsync<HandshakeRequest, HandshakeResponse>(handshake);
        return client;
    }

    public sealed class CompactingBroker : KafkaCluster
    {
        public CompactingBroker() => Size = 1;

        public override async ValueTask InitializeAsync()
        {
            await base.InitializeAsync();
            await Hosts[0].WaitForFeatureLevelAsync(FeatureLevel.Spoken.Highest, Cancelled);
        }

        internal override void Configure(BrokerOptions broker, ClusterLogClientOptions client)
        {
            broker.Compaction.Interval = TimeSpan.FromMilliseconds(100);
            broker.Compaction.SegmentAgeMax = TimeSpan.FromMilliseconds(1);
            broker.Compaction.DirtyPercentMin = 1;
        }
    }
}
