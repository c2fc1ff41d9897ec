using System.Buffers.Binary;
using ClusterLog.Kafka.Records;
using ClusterLog.Protocol.Batches;
using DotNext.Buffers;

namespace ClusterLog.Kafka.Tests.Records;

public sealed class BatchExporterTests
{
    [Theory]
    [InlineData(106, 100, 9, 2)]
    [InlineData(108, 109, 0, 0)]
    public void Export_OfACompactedBatch_EndsAtItsLastOffset(long from, long baseOffset, int lastDelta, int count)
    {
        using var importer = new BatchImporter(new(), now: 0);
        using var output = new PoolingArrayBufferWriter<byte>();
        var stored = importer.Import(RawClient.Batch(10), out _).Bytes.First.ToArray();
        RecordBatchHeader.PatchBaseOffset(stored, 100);

        Assert.True(BatchExporter.TryExport(CompactedBatch.TryCompact(stored, record => record.Offset < 108), from, output));

        var batch = output.WrittenMemory.Span;
        Assert.Equal(
            (baseOffset, lastDelta, count),
            (BinaryPrimitives.ReadInt64BigEndian(batch), BinaryPrimitives.ReadInt32BigEndian(batch[23..]), BinaryPrimitives.ReadInt32BigEndian(batch[57..])));
    }
}
