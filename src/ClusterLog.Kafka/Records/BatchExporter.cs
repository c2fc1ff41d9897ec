using System.Text;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Batches;
using DotNext.Buffers;

namespace ClusterLog.Kafka.Records;

/// <summary>Transcodes stored batches into uncompressed Kafka batches.</summary>
internal static class BatchExporter
{
    /// <summary>
    /// Appends the records from an offset on. A batch that compaction has emptied is still written, so that consumers advance past it.
    /// </summary>
    /// <param name="emptiesMarker">Whether a transaction marker is written without its control record.</param>
    /// <returns>False if the batch cannot be read; what was appended must then be ignored.</returns>
    public static bool TryExport(
        ReadOnlyMemory<byte> stored, long from, PoolingArrayBufferWriter<byte> output, bool emptiesMarker = false)
    {
        using var memory = new RecordMemory();
        if (!RecordBatchReader.TryOpen(stored, memory, out var reader).IsValid)
        {
            return false;
        }

        var (start, count, header, writer) = (output.WrittenCount, 0, reader.Header, new KafkaWriter(output));
        KafkaBatchHeader.Write(writer, header, AppendTimeBatch.Is(header, reader.Records.Span));
        while (reader.TryRead(out var record))
        {
            if (record.Offset >= from)
            {
                Write(writer, record, record.Timestamp - header.BaseTimestamp, record.Offset - header.BaseOffset);
                count++;
            }
        }

        if (header.Attributes.IsControl && !emptiesMarker)
        {
            // Clients commit past a control record, but not past an empty batch. Key: version, type. Value: version, coordinator epoch.
            byte[] key = [0, 0, 0, (byte)(TransactionMarker.IsCommit(header) ? 1 : 0)];
            Write(writer, new(header.BaseOffset, header.BaseTimestamp, key, new byte[6], []), timestampDelta: 0, offsetDelta: 0);
            count++;
        }
        else if (count == 0 && !header.Attributes.IsControl)
        {
            // Sarama continues one after an empty batch's first offset, and other clients after its last.
            var wasCreatedEmpty = header.RecordCount == 0 && Partition.WasCreatedEmpty(stored.Span, header);
            KafkaBatchHeader.Narrow(output.WrittenArray.AsSpan(start), header.LastOffset, wasCreatedEmpty);
        }

        KafkaBatchHeader.Seal(output.WrittenArray.AsSpan(start), count);
        return reader.Error is null;
    }

    private static void Write(KafkaWriter writer, in BatchRecord record, long timestampDelta, long offsetDelta)
    {
        var size = 1 + KafkaWriter.SizeOfVarint(timestampDelta) + KafkaWriter.SizeOfVarint(offsetDelta)
            + SizeOf(record.Key?.Length) + SizeOf(record.Value?.Length) + KafkaWriter.SizeOfVarint(record.Headers.Length);
        foreach (var header in record.Headers)
        {
            size += SizeOf(Encoding.UTF8.GetByteCount(header.Key)) + SizeOf(header.Value?.Length);
        }

        writer.WriteVarint(size);
        writer.Write((sbyte)0);
        writer.WriteVarint(timestampDelta);
        writer.WriteVarint(offsetDelta);
        WriteField(writer, record.Key);
        WriteField(writer, record.Value);
        writer.WriteVarint(record.Headers.Length);
        foreach (var header in record.Headers)
        {
            WriteField(writer, Encoding.UTF8.GetBytes(header.Key));
            WriteField(writer, header.Value);
        }
    }

    private static int SizeOf(int? length) => KafkaWriter.SizeOfVarint(length ?? -1) + (length ?? 0);

    private static void WriteField(KafkaWriter writer, ReadOnlyMemory<byte>? bytes)
    {
        writer.WriteVarint(bytes?.Length ?? -1);
        writer.WriteRaw(bytes.GetValueOrDefault().Span);
    }
}
