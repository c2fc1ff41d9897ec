using System.Buffers.Binary;

namespace ClusterLog.Protocol.Batches;

/// <summary>
/// A stored batch that holds the records section of a Kafka producer's batch as it came. Only a broker's Kafka
/// listener creates one, from records that <see cref="KafkaBatchSummary.TryScan"/> accepted. It has no delivery block,
/// and whatever removes records from it produces a native batch.
/// </summary>
/// <remarks>
/// <code>
///  0       header       as in RecordBatchHeader, with record format 1
/// 72  u32  wireCrc      the CRC of the Kafka batch that consumers receive; see WriteWireHeader
/// 76  i32  nativeBytes  the size of the records in the native encoding, so that a conversion can be sized
/// 80       records      see KafkaRecord; or compressed with Kafka's framing, see KafkaCompression
/// </code>
/// </remarks>
internal static class KafkaBatch
{
    /// <summary>Where the records begin.</summary>
    public const int RecordsAt = NativeBytesAt + sizeof(int);

    /// <summary>The size of the header of a batch in Kafka's protocol.</summary>
    public const int WireHeaderBytes = 61;

    private const int WireCrcAt = RecordBatchHeader.Size;
    private const int NativeBytesAt = WireCrcAt + sizeof(uint);

    // Kafka's length counts the bytes from 12 on, and its CRC covers those from 21 on.
    private const int WireLengthFrom = 12;
    private const int WireCrcFrom = 21;
    private const byte WireMagic = 2;
    private const int WireAppendTimeBit = 0x08;

    /// <summary>Whether a stored batch has this format.</summary>
    public static bool Is(ReadOnlySpan<byte> batch) =>
        batch.Length >= RecordsAt && new BatchAttributes(batch[RecordBatchHeader.AttributesAt]).IsKafka;

    /// <summary>Writes the <see cref="RecordsAt"/> bytes that precede the records, with both checksums.</summary>
    /// <param name="head">Receives the bytes.</param>
    /// <param name="header">The header; its length includes the records.</param>
    /// <param name="nativeBytes">See <see cref="KafkaBatchSummary.NativeBytes"/>.</param>
    /// <param name="sentHead">The bytes that the producer's CRC covers before the records.</param>
    /// <param name="sentCrc">The producer's CRC, verified. Both checksums derive from it, not from the records.</param>
    public static void WriteHead(
        Span<byte> head, in RecordBatchHeader header, int nativeBytes, ReadOnlySpan<byte> sentHead, uint sentCrc)
    {
        var shift = new ChecksumShift(header.Length - RecordsAt);
        var recordsCrc = shift.Toggle(sentHead, sentCrc);
        Span<byte> covered = stackalloc byte[WireHeaderBytes - WireCrcFrom];
        WriteCovered(header, covered);
        header.Write(head);
        BinaryPrimitives.WriteUInt32LittleEndian(head[WireCrcAt..], shift.Toggle(covered, recordsCrc));
        BinaryPrimitives.WriteInt32LittleEndian(head[NativeBytesAt..], nativeBytes);
        var crc = shift.Toggle(head[RecordBatchHeader.LengthAt..RecordsAt], recordsCrc);
        BinaryPrimitives.WriteUInt32LittleEndian(head[RecordBatchHeader.CrcAt..], crc);
    }

    /// <summary>Gives every record this time, in Unix ms, without reading the records.</summary>
    public static void SetAppendTime(Span<byte> batch, long now)
    {
        _ = RecordBatchHeader.TryRead(batch, out var header);
        Span<byte> covered = stackalloc byte[WireHeaderBytes - WireCrcFrom];
        WriteCovered(header, covered);
        var attributes = header.Attributes.WithAppendTime();
        header = header with { Attributes = attributes, BaseTimestamp = now, MaxTimestamp = now };
        WriteHead(batch, header, NativeRecordsBytes(batch), covered, WireCrc(batch));
    }

    /// <summary>
    /// Writes the header that makes a Kafka batch of the stored bytes from <see cref="RecordsAt"/> on. It names no
    /// producer and no transaction, because brokers remove aborted records themselves.
    /// </summary>
    public static void WriteWireHeader(ReadOnlySpan<byte> batch, Span<byte> output)
    {
        _ = RecordBatchHeader.TryRead(batch, out var header);
        BinaryPrimitives.WriteInt64BigEndian(output, header.BaseOffset);
        BinaryPrimitives.WriteInt32BigEndian(output[8..], header.Length - RecordsAt + WireHeaderBytes - WireLengthFrom);
        BinaryPrimitives.WriteInt32BigEndian(output[12..], int.CreateSaturating(header.Term));
        output[16] = WireMagic;
        BinaryPrimitives.WriteUInt32BigEndian(output[17..], WireCrc(batch));
        WriteCovered(header, output[WireCrcFrom..]);
    }

    /// <summary>The size of the records in the native encoding, with their producer's timestamps.</summary>
    public static int NativeRecordsBytes(ReadOnlySpan<byte> batch) =>
        BinaryPrimitives.ReadInt32LittleEndian(batch[NativeBytesAt..]);

    /// <summary>The most bytes that <see cref="TryWriteNative"/> writes. Bounded even for a damaged batch.</summary>
    public static int NativeBytesMax(ReadOnlySpan<byte> batch)
    {
        _ = RecordBatchHeader.TryRead(batch, out var header);
        var bytes = (long)NativeRecordsBytes(batch) + (header.Attributes.HasAppendTime ? header.RecordCount : 0);
        return RecordBatchHeader.Size + (int)Math.Clamp(bytes, 0, ProtocolLimits.FrameBytesMax);
    }

    /// <summary>Converts a batch to an uncompressed native one. False if it is damaged.</summary>
    /// <param name="batch">A stored batch of this format.</param>
    /// <param name="output">Has room for <see cref="NativeBytesMax"/>.</param>
    /// <param name="written">The length of the native batch.</param>
    public static bool TryWriteNative(ReadOnlyMemory<byte> batch, Span<byte> output, out int written)
    {
        written = RecordBatchHeader.Size;
        using var memory = new RecordMemory();
        if (!RecordBatchReader.TryOpen(batch, memory, out var reader).IsValid)
        {
            return false;
        }

        var header = reader.Header;
        var (hasAppendTime, room) = (header.Attributes.HasAppendTime, NativeBytesMax(batch.Span));
        var records = reader.Records.Span;
        for (var i = 0; i < header.RecordCount; i++)
        {
            if (!KafkaRecord.TryRead(records, out var record)
                || written + record.NativeBytes + (hasAppendTime ? 1 : 0) > room)
            {
                return false;
            }

            written += record.WriteNative(records, hasAppendTime, output[written..]);
            records = records[record.Size..];
        }

        (header with { Length = written, Attributes = default, PlainBytes = 0 }).Write(output);
        RecordBatchHeader.Seal(output[..written]);
        return records.IsEmpty;
    }

    /// <summary>Converts a batch to a native one. Null if it is damaged.</summary>
    /// <param name="batch">A stored batch of this format.</param>
    /// <param name="compress">Whether to compress with the batch's codec, if it has one.</param>
    public static byte[]? ToNative(ReadOnlyMemory<byte> batch, bool compress)
    {
        using var plainMemory = new RecordMemory();
        var plain = plainMemory.Take(NativeBytesMax(batch.Span)).Span;
        if (!TryWriteNative(batch, plain, out var length))
        {
            return null;
        }

        _ = RecordBatchHeader.TryRead(batch.Span, out var stored);
        var codec = compress ? stored.Attributes.Compression : CompressionType.None;
        using var memory = new RecordMemory();
        ReadOnlySpan<byte> records = plain[RecordBatchHeader.Size..length];
        var plainBytes = memory.Compress(codec, ref records);
        if (plainBytes == 0)
        {
            return plain[..length].ToArray();
        }

        byte[] native = [.. plain[..RecordBatchHeader.Size], .. records];
        var attributes = default(BatchAttributes).With(codec);
        (stored with { Length = native.Length, Attributes = attributes, PlainBytes = plainBytes }).Write(native);
        RecordBatchHeader.Seal(native);
        return native;
    }

    private static uint WireCrc(ReadOnlySpan<byte> batch) =>
        BinaryPrimitives.ReadUInt32LittleEndian(batch[WireCrcAt..]);

    // attributes, lastOffsetDelta, baseTimestamp, maxTimestamp, then -1 as producer id, epoch and sequence, and count
    private static void WriteCovered(in RecordBatchHeader header, Span<byte> output)
    {
        var attributes = (int)header.Attributes.Compression | (header.Attributes.HasAppendTime ? WireAppendTimeBit : 0);
        BinaryPrimitives.WriteInt16BigEndian(output, (short)attributes);
        BinaryPrimitives.WriteInt32BigEndian(output[2..], header.LastOffsetDelta);
        BinaryPrimitives.WriteInt64BigEndian(output[6..], header.BaseTimestamp);
        BinaryPrimitives.WriteInt64BigEndian(output[14..], header.MaxTimestamp);
        output[22..36].Fill(0xff);
        BinaryPrimitives.WriteInt32BigEndian(output[36..], header.RecordCount);
    }
}
