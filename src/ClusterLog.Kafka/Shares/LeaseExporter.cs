using ClusterLog.Broker.Services.Queues;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Records;
using ClusterLog.Protocol.Batches;
using DotNext.Buffers;

namespace ClusterLog.Kafka.Shares;

/// <summary>
/// Writes the batches of a receive in Kafka's format. Clients walk batches and acquired ranges together, so both must
/// ascend, as the receive service returns them. They skip the records of a batch that are not acquired.
/// </summary>
internal static class LeaseExporter
{
    /// <summary>Exports as many leased records as the limits allow. Batches count uncompressed.</summary>
    /// <param name="isFirst">Whether the first batch may exceed <paramref name="bytesMax"/>.</param>
    public static Export Write(
        ReceiveResult received,
        int recordsMax,
        int bytesMax,
        bool isFirst,
        FetchCodecs codecs,
        PoolingArrayBufferWriter<byte> output)
    {
        var (from, limit) = (received.Leases[0].Offset, EndOf(received, recordsMax));
        var export = new Export(from, Bytes: 0, PlainBytes: 0, StoredBytes: 0, IsCorrupt: false);
        foreach (var batch in received.Batches.TakeWhile(_ => export.End < limit))
        {
            var hasHeader = RecordBatchHeader.TryRead(batch.FirstSpan, out var header);
            var end = hasHeader ? Math.Min(limit, header.LastOffset + 1) : limit;
            var room = isFirst && export.Bytes == 0 ? int.MaxValue : bytesMax;
            if (export.PlainBytes + (long)header.RecordsBytes > room)
            {
                break;
            }

            if (!BatchExporter.TryExport(batch.First, from, output))
            {
                // A later batch is the first of another fetch.
                return export.Bytes > 0 ? export : export with { End = end, IsCorrupt = true };
            }

            var plainBytes = export.PlainBytes + output.WrittenCount - export.Bytes;
            if (plainBytes > room)
            {
                break;
            }

            BatchCompressor.Compress(output, start: export.Bytes, codecs.ForTranscoded(header.Attributes.Compression));
            export = new(end, output.WrittenCount, plainBytes, export.StoredBytes + batch.Length, IsCorrupt: false);
        }

        return export;
    }

    /// <summary>The offset after so many leased records, or after the last one.</summary>
    private static long EndOf(ReceiveResult received, int records)
    {
        var end = received.Leases[0].Offset;
        foreach (var lease in received.Leases.TakeWhile(_ => records > 0))
        {
            end = lease.Offset + Math.Min(lease.Count, records);
            records -= lease.Count;
        }

        return end;
    }

    /// <param name="End">The leased records below this offset were written, or are corrupt.</param>
    /// <param name="Bytes">How much of the output is valid.</param>
    /// <param name="PlainBytes">The size of those batches before they were compressed.</param>
    internal readonly record struct Export(long End, int Bytes, int PlainBytes, long StoredBytes, bool IsCorrupt);
}
