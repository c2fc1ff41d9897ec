using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues.Sorting;
using ClusterLog.Broker.State.Queues.Spilling;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Foundation;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Tests.State.Queues.Spilling;

/// <summary>Records of any shape come out of a spill as they would be cut out of the log.</summary>
public sealed class SpillRoundTripTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("clusterlog-spill-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(1, 100)]
    [InlineData(2, 2_000)]
    [InlineData(3, 120_000)]
    public void Read_OfRandomRecords_EqualsTheExcerptsOfTheirBatches(int seed, int valueBytesMax)
    {
        var random = new Random(seed);
        var disk = LocalDisk.Create(PortableIo.IsSelected, _folder, WalSyncMode.None);
        var spill = new RecordSpill(disk, static () => long.MaxValue, NullLogger.Instance);
        var queue = spill.Open(new GroupId(1), new LogIndex(1), new Backlog(QueueOrder.Strict, new BacklogSizes()));
        using var writer = new SpillWriter(now: 0, cipher: null, chunk => spill.TryWrite(queue, chunk));
        List<string> expected = [];
        List<long> wanted = [];
        for (long offset = 5, batches = 0; batches < 60; batches++)
        {
            var entry = RandomEntry(random, offset, valueBytesMax);
            Assert.True(writer.TryAdd(entry, [.. Enumerable.Range(0, entry.OffsetCount).Select(i => offset + i)]));
            var chosen = Enumerable.Range(0, entry.OffsetCount).Where(i => i == 0 || random.Next(2) == 0);
            var offsets = chosen.Select(i => offset + i).ToList();
            wanted.AddRange(offsets);
            var ranges = offsets.ConvertAll(static at => (at, at + 1));
            expected.AddRange(Describe(CompactedBatch.TryExtract(entry.Payload, ranges)));

            // As a filter leaves gaps.
            offset = entry.NextOffset + (random.Next(20) == 0 ? 2_000_000 : 0);
        }

        Assert.True(writer.TryFlush());
        var read = spill.Read(queue, wanted.ConvertAll(offset => queue.Find(offset)!.Value));
        Assert.Equal(expected, read.SelectMany(static entry => Describe(entry.Payload)));
        Assert.Null(queue.Find(4));
    }

    private static LogEntry RandomEntry(Random random, long baseOffset, int valueBytesMax)
    {
        using var builder = new RecordBatchBuilder();
        var count = random.Next(1, 17);
        var isPlain = random.Next(5) == 0;
        for (var i = 0; i < count; i++)
        {
            var notBefore = random.Next(2) * random.NextInt64(DeliveryAttributes.NotBeforeMax);
            var routingKey = new string('r', random.Next(2) * 255);
            var delivery = new DeliveryAttributes((byte)random.Next(32), notBefore, routingKey)
            {
                MessageId = new string('m', random.Next(2) * 255),
                KeyHash = (ulong)random.NextInt64(1, long.MaxValue),
                ExpiresAt = random.Next(2) * random.NextInt64(DeliveryAttributes.NotBeforeMax),
            };
            var value = new byte[random.Next(valueBytesMax)];
            random.NextBytes(value.AsSpan(0, Math.Min(value.Length, 8)));
            RecordHeader[] headers = random.Next(2) == 0 ? [] : [new("h", new byte[] { (byte)i })];
            builder.Append(random.Next(), new byte[] { (byte)i }, value, headers, isPlain ? default : delivery);
        }

        if (random.Next(2) == 0)
        {
            builder.Compress(CompressionType.Lz4);
        }

        var batch = builder.Build(random.Next(), 1, random.Next()).ToArray();
        RecordBatchHeader.PatchBaseOffset(batch, baseOffset);
        return new LogEntry(new(1), new(1), EntryKind.Data, baseOffset, count, 0, batch);
    }

    private static List<string> Describe(ReadOnlyMemory<byte> batch)
    {
        var opened = RecordBatchReader.TryOpen(batch, out var reader);
        Assert.True(opened.IsValid, opened.Message);
        var header = reader.Header;
        List<string> lines =
        [
            $"{header.BaseOffset} {header.NextOffset} {header.MaxTimestamp} {header.ProducerId} {header.BaseSequence} "
            + $"{CompactedBatch.OriginalCrc(batch.Span)} {CompactedBatch.OriginalLength(batch.Span)}",
        ];
        while (reader.TryRead(out var record))
        {
            lines.Add($"{record.Offset} {record.Timestamp} {record.Delivery} {Crc32C.Compute(reader.Encoded.Span)}");
        }

        Assert.Null(reader.Error);
        return lines;
    }
}
