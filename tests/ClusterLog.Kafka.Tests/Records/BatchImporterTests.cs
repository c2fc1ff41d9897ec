using ClusterLog.Kafka.Records;
using ClusterLog.Kafka.Tests.Wire;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Batches;
using DotNext.Buffers;
using static ClusterLog.Kafka.Tests.Records.SentBatches;

namespace ClusterLog.Kafka.Tests.Records;

public sealed class BatchImporterTests
{
    public static TheoryData<string> Codecs => ["gzip", "snappy", "xerial", "lz4", "zstd"];

    [Theory]
    [InlineData("none")]
    [MemberData(nameof(Codecs))]
    [Trait("Category", "Sweep")]
    public void Import_OfMutatedBatches_FailsCleanlyOrStoresReadableRecords(string codec)
    {
        var valid = Compress(RawClient.Batch(5, bytes: 40), codec);
        Assert.Equal(5, ImportAndCount(valid));
        for (var seed = 0; seed < 3000; seed++)
        {
            var batch = Samples.Mutate(valid, new(seed));
            if (batch.Length >= KafkaBatchHeader.Size)
            {
                KafkaBatchHeader.Seal(batch, 5);
            }

            var error = Record.Exception(() => Assert.Equal(5, ImportAndCount(batch)));
            Assert.True(error is null or KafkaErrorException, $"Seed {seed}: {error}");
        }
    }

    [Theory]
    [MemberData(nameof(Codecs))]
    public void Import_OfADecompressionBomb_IsTooLarge(string codec)
    {
        var bomb = Compress(RawClient.Batch(34, bytes: 1_000_000), codec);

        Assert.Equal(KafkaError.MessageTooLarge, Assert.Throws<KafkaErrorException>(() => ImportAndCount(bomb)).Error);
    }

    [Fact]
    public void Import_BeyondTheRequestsBudget_IsTooLarge()
    {
        var batch = Compress(RawClient.Batch(30, bytes: 1_000_000), "zstd");
        using var importer = new BatchImporter(new(), now: 0);

        var errors = Enumerable.Range(0, 6).Select(i => (Record.Exception(() => importer.Import(batch, out _)) as KafkaErrorException)?.Error);

        Assert.Equal([null, null, null, null, KafkaError.MessageTooLarge, KafkaError.MessageTooLarge], errors.ToArray());
    }

    [Theory]
    [InlineData("clusterlog.delay.ms", true)]
    [InlineData("clusterlog.ttl.ms", true)]
    [InlineData("clusterlog.deliver.at.ms", false)]
    public void Import_WhileClocksDisagree_RefusesOnlyRelativeTimes(string header, bool isRefused)
    {
        using var builder = new RecordBatchBuilder();
        using var output = new PoolingArrayBufferWriter<byte>();
        builder.Append(1000, default(ReadOnlyMemory<byte>?), new byte[1], [new(header, "12000"u8.ToArray())]);
        Assert.True(BatchExporter.TryExport(builder.Build(), 0, output));
        using var importer = new BatchImporter(new(), now: 0, deadlineRefusal: "The clocks disagree.");

        var error = Record.Exception(() => importer.Import(output.WrittenMemory, out _));

        Assert.Equal(isRefused ? "The clocks disagree." : null, error?.Message);
        Assert.Equal(isRefused, error is KafkaErrorException { Error: KafkaError.NotEnoughReplicas });
    }

    private static int ImportAndCount(byte[] batch)
    {
        using var importer = new BatchImporter(new(), now: 0);
        var opened = RecordBatchReader.TryOpen(importer.Import(batch, out _).Bytes.First, out var reader);
        var count = opened.IsValid ? 0 : throw new KafkaErrorException(KafkaError.InvalidRecord, "The service rejects it.");
        while (reader.TryRead(out _))
        {
            count++;
        }

        return reader.Error is null ? count : -1;
    }
}
