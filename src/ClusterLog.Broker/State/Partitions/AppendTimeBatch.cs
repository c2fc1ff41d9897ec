using System.Buffers;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Storage.Payloads;
using DotNext.Buffers;
using MessagePack;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// A batch whose records all have the time at which the leader appended it. Its base and maximum timestamps are that
/// time, and every timestamp delta is 0, written as a uint8 instead of the shorter fixint.
/// </summary>
/// <remarks>
/// Released clients reject unknown attribute bits, but read that encoding like any other 0. It is also kept wherever
/// records are copied: in compaction, leases, backups and the object store. A <see cref="KafkaBatch"/> keeps its
/// records and sets an attribute bit instead.
/// </remarks>
internal static class AppendTimeBatch
{
    private static ReadOnlySpan<byte> Delta => [MessagePackCode.UInt8, 0];

    /// <summary>Whether an opened batch has append times.</summary>
    public static bool Is(in RecordBatchHeader header, ReadOnlySpan<byte> records) => header.Attributes.IsKafka
        ? header.Attributes.HasAppendTime
        : header.BaseTimestamp == header.MaxTimestamp
            && !records.IsEmpty
            && records[Math.Min(DeltaAt(records[0]), records.Length)..].StartsWith(Delta);

    /// <summary>Copies a validated native batch with new deltas, for <see cref="Stamp"/>.</summary>
    /// <param name="payloads">Provides the memory of the copy; null for an array.</param>
    public static BatchValidation TryPrepare(
        ReadOnlyMemory<byte> batch, PayloadMemory? payloads, out Memory<byte> prepared)
    {
        prepared = default;
        using var memory = new RecordMemory();
        if (RecordBatchReader.TryOpenValidated(batch, memory, out var reader) is { IsValid: false } damaged)
        {
            return damaged;
        }

        var header = reader.Header;
        using var output = new PoolingArrayBufferWriter<byte> { Capacity = header.RecordsBytes + header.RecordCount };
        while (reader.TryRead(out _))
        {
            var record = reader.Encoded.Span;
            var deltaAt = DeltaAt(record[0]);
            output.Write(record[..deltaAt]);
            output.Write(Delta);
            output.Write(record[(deltaAt + IntegerBytes(record[deltaAt]))..]);
        }

        if (reader.Error is { } error)
        {
            return new(ErrorCode.InvalidBatch, error);
        }

        // Readers would refuse to decompress more.
        var records = output.WrittenMemory.Span;
        var isTooLong = records.Length > ProtocolLimits.DecompressedBytesMax;
        var plainBytes = memory.Compress(isTooLong ? CompressionType.None : header.Attributes.Compression, ref records);
        var length = header.RecordsAt + records.Length;
        prepared = payloads?.Rent(length) ?? new byte[length];
        batch[..header.RecordsAt].CopyTo(prepared);
        records.CopyTo(prepared.Span[header.RecordsAt..]);
        var attributes = plainBytes > 0 ? header.Attributes : header.Attributes.With(CompressionType.None);
        (header with { Length = length, Attributes = attributes, PlainBytes = plainBytes }).Write(prepared.Span);
        RecordBatchHeader.Seal(prepared.Span);
        return BatchValidation.Valid;
    }

    /// <summary>Gives every record of a prepared batch this time, in Unix milliseconds.</summary>
    public static void Stamp(Span<byte> batch, long now)
    {
        if (KafkaBatch.Is(batch))
        {
            KafkaBatch.SetAppendTime(batch, now);
            return;
        }

        _ = RecordBatchHeader.TryRead(batch, out var header);
        (header with { BaseTimestamp = now, MaxTimestamp = now }).Write(batch);
        RecordBatchHeader.Seal(batch);
    }

    private static int DeltaAt(byte arrayCode) => arrayCode switch
    {
        MessagePackCode.Array16 => 3,
        MessagePackCode.Array32 => 5,
        _ => 1,
    };

    private static int IntegerBytes(byte code) => code switch
    {
        MessagePackCode.UInt8 or MessagePackCode.Int8 => 2,
        MessagePackCode.UInt16 or MessagePackCode.Int16 => 3,
        MessagePackCode.UInt32 or MessagePackCode.Int32 => 5,
        MessagePackCode.UInt64 or MessagePackCode.Int64 => 9,
        _ => 1,
    };
}
