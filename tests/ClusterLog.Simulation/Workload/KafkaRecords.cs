using System.Text;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Simulation.Workload;

/// <summary>Stands in for a Kafka producer and the Kafka listener, which the simulator does not run.</summary>
internal static class KafkaRecords
{
    /// <summary>A <see cref="KafkaBatch"/> with the records of a native batch that has no delivery block.</summary>
    public static (byte[] Batch, KafkaBatchSummary Summary) Store(byte[] native, bool compress)
    {
        _ = RecordBatchReader.TryOpen(native, out var reader);
        var header = reader.Header;
        List<byte> encoded = [];
        while (reader.TryRead(out var record))
        {
            List<byte> body = [0];
            AddVarint(body, record.Timestamp - header.BaseTimestamp);
            AddVarint(body, record.Offset);
            AddField(body, record.Key);
            AddField(body, record.Value);
            AddVarint(body, record.Headers.Length);
            foreach (var (name, value) in record.Headers)
            {
                AddField(body, Encoding.UTF8.GetBytes(name));
                AddField(body, value);
            }

            AddField(encoded, body.ToArray());
        }

        ReadOnlySpan<byte> records = encoded.ToArray();
        var summary = KafkaBatchSummary.TryScan(records, header.RecordCount, header.BaseTimestamp)!.Value;
        using var memory = new RecordMemory();
        var plainBytes = memory.Compress(compress ? CompressionType.Snappy : CompressionType.None, ref records);
        byte[] batch = [.. new byte[KafkaBatch.RecordsAt], .. records];
        header = header with
        {
            Length = batch.Length,
            Attributes = BatchAttributes.Kafka.With(plainBytes > 0 ? CompressionType.Snappy : CompressionType.None),
            PlainBytes = plainBytes,
        };
        KafkaBatch.WriteHead(batch, header, summary.NativeBytes, sentHead: [], Crc32C.Compute(records));
        return (batch, summary);
    }

    private static void AddField(List<byte> output, ReadOnlyMemory<byte>? bytes)
    {
        AddVarint(output, bytes?.Length ?? -1);
        output.AddRange(bytes.GetValueOrDefault().Span);
    }

    private static void AddVarint(List<byte> output, long number)
    {
        var rest = (ulong)((number << 1) ^ (number >> 63));
        for (; rest >= 0x80; rest >>= 7)
        {
            output.Add((byte)(rest | 0x80));
        }

        output.Add((byte)rest);
    }
}
