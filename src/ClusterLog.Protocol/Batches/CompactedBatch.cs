using System.Buffers;
using System.Buffers.Binary;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Batches;

/// <summary>
/// A batch out of which a broker has taken records, since later ones of the same keys are in the partition. It takes
/// the same offsets as before; its header differs in length, checksum, attributes, number and size of records only. Where
/// it was compressed it is so again, if that saves anything. Its records are native, also if they were Kafka's.
/// </summary>
/// <remarks>
/// <code>
///  0  header           as in RecordBatchHeader; recordCount is what is left, 0 or more
/// 72  u32  originalCrc     the checksum that the producer gave the batch
/// 76  i32  originalLength  bytes of the batch as its producer sent it
/// 80       records         behind their delivery block, if there is one; as in RecordBatchReader, each with its offset delta as a fifth field; or their compressed block
/// </code>
/// The two fields stand for what is gone: with them the batch counts for a partition's checksum, size and producers as
/// it did before (<see cref="WriteIdentity"/>), on replicas that have compacted it and on those that have not.
/// </remarks>
internal static class CompactedBatch
{
    /// <summary>Where the original checksum is.</summary>
    public const int OriginalCrcAt = RecordBatchHeader.Size;

    /// <summary>Where the original length is.</summary>
    public const int OriginalLengthAt = OriginalCrcAt + 4;

    /// <summary>Where the records begin; the bytes of a batch without any.</summary>
    public const int RecordsAt = OriginalLengthAt + 4;

    /// <summary>The bytes of the smallest record, an array of five values of a byte each.</summary>
    public const int RecordBytesMin = 6;

    /// <summary>The most bytes of decompressed records: offset deltas make each longer, by no more than it was.</summary>
    public const int DecompressedBytesMax = 2 * ProtocolLimits.DecompressedBytesMax;

    /// <summary>The bytes of what a batch has in common with all its compacted forms.</summary>
    public const int IdentityBytes = 24;

    private const int DeltaBytesMax = 5;
    private const byte FourFields = 0x94;
    private const byte FiveFields = 0x95;

    /// <summary>The checksum that a compacted batch had when it was produced.</summary>
    public static uint OriginalCrc(ReadOnlySpan<byte> batch) =>
        BinaryPrimitives.ReadUInt32LittleEndian(batch[OriginalCrcAt..]);

    /// <summary>The bytes that a compacted batch had when it was produced.</summary>
    public static int OriginalLength(ReadOnlySpan<byte> batch) =>
        BinaryPrimitives.ReadInt32LittleEndian(batch[OriginalLengthAt..]);

    /// <summary>
    /// Writes base offset, term, checksum and length of a batch as it was produced: the same bytes for it and for all its
    /// compacted forms, and others for any other batch. What is stored is known to fit its checksum: to compute it again would
    /// cost a twentieth of all that a broker does.
    /// </summary>
    /// <returns>The bytes of the batch as it was produced.</returns>
    public static int WriteIdentity(ReadOnlySpan<byte> batch, in RecordBatchHeader header, Span<byte> identity)
    {
        batch[..RecordBatchHeader.CrcAt].CopyTo(identity);
        var (crc, length) = header.Attributes.IsCompacted
            ? (OriginalCrc(batch), OriginalLength(batch))
            : (header.Crc, batch.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(identity[RecordBatchHeader.CrcAt..], crc);
        BinaryPrimitives.WriteInt32LittleEndian(identity[RecordBatchHeader.LengthAt..], length);
        return length;
    }

    /// <summary>
    /// Takes records out of a batch, which may be compacted already. Null where none is to go, and where this build
    /// cannot take the batch apart: if it is damaged, or has records of another kind. Such a batch stays as it is.
    /// </summary>
    /// <param name="batch">A stored batch.</param>
    /// <param name="keeps">Whether a record stays. Asked once for each, in order.</param>
    public static byte[]? TryCompact(ReadOnlyMemory<byte> batch, Func<BatchRecord, bool> keeps) =>
        TryCompact(batch, keeps, out _);

    /// <inheritdoc cref="TryCompact(ReadOnlyMemory{byte}, Func{BatchRecord, bool})"/>
    /// <param name="canCompact">False where this build cannot take the batch apart: all of its records have stayed.</param>
    public static byte[]? TryCompact(ReadOnlyMemory<byte> batch, Func<BatchRecord, bool> keeps, out bool canCompact)
    {
        using var memory = new RecordMemory();
        var deliveries = new DeliveryBlockBuilder();
        canCompact = TryTakeApart(
            batch, memory, keeps, deliveries, null, out var header, out var kept, out var records);
        return canCompact && kept < header.RecordCount
            ? Assemble(batch.Span, header, kept, deliveries, records!.WrittenSpan, header.Attributes.Compression)
            : null;
    }

    /// <summary>
    /// A batch with some of its records alone, and those uncompressed, so that whoever asks for a record needs to know no
    /// compression. Null where this build cannot take the batch apart.
    /// </summary>
    /// <param name="batch">A stored batch.</param>
    /// <param name="first">The offset of the first record to keep.</param>
    /// <param name="end">The offset behind the last one.</param>
    public static byte[]? TryExtract(ReadOnlyMemory<byte> batch, long first, long end) => TryExtract(batch, [(first, end)]);

    /// <summary>The same for the records of several ranges of offsets, which ascend and do not overlap.</summary>
    public static byte[]? TryExtract(ReadOnlyMemory<byte> batch, IReadOnlyList<(long First, long End)> ranges)
    {
        using var memory = new RecordMemory();
        if (!RecordBatchReader.TryOpen(batch, memory, out var reader).IsValid)
        {
            return null;
        }

        // A large batch may be asked for record by record: each is to cost no more than the way to it.
        var header = reader.Header;
        var recordBytes = (header.RecordsBytes / Math.Max(1, header.RecordCount)) + DeltaBytesMax;
        var wanted = ranges.Sum(static range => range.End - range.First);
        var records = new ArrayBufferWriter<byte>((int)Math.Clamp(wanted * recordBytes, 1, header.RecordsBytes + 1L));
        var deliveries = new DeliveryBlockBuilder();
        using var scratch = new RecordMemory();
        var kept = 0;
        for (var next = 0; next < ranges.Count;)
        {
            reader.SkipTowards(ranges[next].First);
            if (!reader.TryRead(out var record) || record.Offset >= ranges[^1].End)
            {
                break;
            }

            while (record.Offset >= ranges[next].End)
            {
                next++;
            }

            if (reader.UnknownFields > 0)
            {
                return null;
            }

            if (record.Offset >= ranges[next].First)
            {
                Copy(reader.AsNative(scratch), (int)(record.Offset - header.BaseOffset), records);
                deliveries.Add(kept++, record.Delivery);
            }
        }

        return reader.Error is null
            ? Assemble(batch.Span, header, kept, deliveries, records.WrittenSpan, CompressionType.None, reader.Deliveries)
            : null;
    }

    /// <summary>
    /// The part of a batch from an offset within it, as a batch with that base offset. Null if this build cannot take
    /// the batch apart.
    /// </summary>
    public static byte[]? TryCutFront(ReadOnlyMemory<byte> batch, long first)
    {
        using var memory = new RecordMemory();
        var deliveries = new DeliveryBlockBuilder();
        bool Keeps(BatchRecord record) => record.Offset >= first;
        if (!TryTakeApart(batch, memory, Keeps, deliveries, first, out var header, out var kept, out var records))
        {
            return null;
        }

        var rest = header with { BaseOffset = first, LastOffsetDelta = (int)(header.LastOffset - first) };
        return Assemble(batch.Span, rest, kept, deliveries, records!.WrittenSpan, header.Attributes.Compression);
    }

    private static bool TryTakeApart(
        ReadOnlyMemory<byte> batch,
        RecordMemory memory,
        Func<BatchRecord, bool> keeps,
        DeliveryBlockBuilder deliveries,
        long? newBaseOffset,
        out RecordBatchHeader header,
        out int kept,
        out ArrayBufferWriter<byte>? records)
    {
        (kept, records) = (0, null);
        var isOpen = RecordBatchReader.TryOpen(batch, memory, out var reader).IsValid;
        header = reader.Header;
        if (!isOpen)
        {
            return false;
        }

        using var scratch = new RecordMemory();
        records = new ArrayBufferWriter<byte>(Math.Max(1, header.RecordsBytes));
        while (reader.TryRead(out var record))
        {
            if (reader.UnknownFields > 0)
            {
                return false;
            }

            if (keeps(record))
            {
                var native = reader.AsNative(scratch);
                if (newBaseOffset is not null && native[0] == FiveFields)
                {
                    native = WithoutDelta(native, record.Offset - header.BaseOffset);
                }

                Copy(native, (int)(record.Offset - (newBaseOffset ?? header.BaseOffset)), records);
                deliveries.Add(kept++, record.Delivery);
            }
        }

        return reader.Error is null;
    }

    /// <summary>Appends a native record. Unless it has its offset delta, it gets it as a fifth field.</summary>
    public static void Copy(ReadOnlySpan<byte> record, int delta, ArrayBufferWriter<byte> output)
    {
        if (record[0] == FiveFields)
        {
            output.Write(record);
            return;
        }

        var fields = record[0] == FourFields ? record[1..] : record[ArrayHeaderBytes(record[0])..];
        var target = output.GetSpan(1 + fields.Length + DeltaBytesMax);
        target[0] = FiveFields;
        fields.CopyTo(target[1..]);
        output.Advance(1 + fields.Length);
        var writer = new WireWriter(output);
        writer.Write(delta);
        writer.Flush();
    }

    // Copy wrote the delta in MessagePack's shortest form.
    private static byte[] WithoutDelta(ReadOnlySpan<byte> record, long delta)
    {
        var deltaBytes = delta switch { < 128 => 1, < 256 => 2, < 65_536 => 3, _ => DeltaBytesMax };
        return [FourFields, .. record[1..^deltaBytes]];
    }

    // A producer may write a small array's header in a long form.
    private static int ArrayHeaderBytes(byte first) => first switch
    {
        0xdc => 3,
        0xdd => 5,
        _ => 1,
    };

    private static byte[] Assemble(
        ReadOnlySpan<byte> batch,
        in RecordBatchHeader header,
        int kept,
        DeliveryBlockBuilder deliveries,
        ReadOnlySpan<byte> records,
        CompressionType compression,
        DeliveryBlock? original = null)
    {
        var isCompacted = header.Attributes.IsCompacted;
        using var memory = new RecordMemory();
        var plainBytes = memory.Compress(compression, ref records);

        // A batch that had a block keeps one: partitions remember where the first one was, and all replicas have to say the same.
        byte[] deliveryBlock = (original is not null || DeliveryBlock.TryRead(batch, header, out original, out _)) && !original.IsEmpty
            ? deliveries.BuildAnew(kept, original, original.ProducedCount)
            : [];
        var compacted = new byte[RecordsAt + deliveryBlock.Length + records.Length];
        var attributes = header.Attributes.AsNative().AsCompacted();
        var fields = header with
        {
            Length = compacted.Length,
            Attributes = attributes.With(plainBytes > 0 ? compression : CompressionType.None),
            RecordCount = kept,
            PlainBytes = plainBytes,
        };
        fields.Write(compacted);
        BinaryPrimitives.WriteUInt32LittleEndian(
            compacted.AsSpan(OriginalCrcAt), isCompacted ? OriginalCrc(batch) : header.Crc);
        BinaryPrimitives.WriteInt32LittleEndian(
            compacted.AsSpan(OriginalLengthAt), isCompacted ? OriginalLength(batch) : header.Length);
        deliveryBlock.CopyTo(compacted.AsSpan(RecordsAt));
        records.CopyTo(compacted.AsSpan(RecordsAt + deliveryBlock.Length));
        RecordBatchHeader.Seal(compacted);
        return compacted;
    }
}
