using System.Buffers;
using System.Buffers.Binary;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Services.Producing;
using ClusterLog.Kafka.Records;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Serialization;
using DotNext.Buffers;

namespace ClusterLog.Links.KafkaSources;

/// <summary>
/// Collects one partition's stored batches, and builds native ones from records at given offsets. Records with gaps
/// between them become a <see cref="CompactedBatch"/>. A record's bytes must stay valid until the next flush.
/// </summary>
internal sealed class MirrorBatchBuilder(LimitOptions limits, BatchArena output) : IDisposable
{
    /// <summary>A batch is closed at this size before compression, unless it has only one record.</summary>
    private const int BatchBytesMax = 1 << 20;

    /// <summary>Encoded as a uint8, whose value is then cleared: that is how a record marks an append time.</summary>
    private const long AppendTimeDelta = byte.MaxValue;

    private const int AppendTimeDeltaAt = 2;

    private readonly List<BatchRecord> _records = [];
    private readonly PoolingArrayBufferWriter<byte> _encoded = new();
    private readonly RecordMemory _compressed = new();
    private readonly int _batchBytesMax =
        Math.Min(BatchBytesMax, limits.FrameBytesMax - ProtocolLimits.ProduceOverheadBytesMax - 1024);

    private List<ReadOnlySequence<byte>> _batches = [];
    private (CompressionType Codec, long? AppendTime) _format;
    private long _bytes;

    // What the source's complete batches have added. A flush never mixes their records with later ones.
    private (int Batches, int Records) _committed;

    /// <summary>Starts a partition, and returns the list that receives its batches.</summary>
    public List<ReadOnlySequence<byte>> Begin()
    {
        _committed = default;
        return _batches = [];
    }

    /// <summary>Adds a batch whose bytes the caller fills in.</summary>
    public Span<byte> AddWhole(int length)
    {
        Flush();
        return Reserve(length);
    }

    /// <exception cref="InvalidDataException">The record is too large.</exception>
    public void Add(in BatchRecord record, CompressionType codec, bool hasAppendTime)
    {
        var delivery = DeliveryOf(record.Headers);
        var (key, value) = (record.Key.GetValueOrDefault(), record.Value.GetValueOrDefault());
        var bytes = RecordBatchBuilder.RecordBytesMaxOf(key.Span, value.Span, record.Headers, delivery);
        if (bytes > RecordLimit.Expanded(limits))
        {
            throw new InvalidDataException(
                $"the record at offset {record.Offset} has {bytes} bytes, and the maximum is "
                + $"{RecordLimit.Expanded(limits)}");
        }

        // Its offset delta and its place in a delivery block.
        bytes += 16;
        var format = (codec, hasAppendTime ? record.Timestamp : (long?)null);
        if (_records.Count > 0
            && (format != _format
                || _bytes + bytes > _batchBytesMax
                || record.Offset - _records[0].Offset >= int.MaxValue))
        {
            Flush();
        }

        _records.Add(record with { Delivery = delivery });
        (_format, _bytes) = (format, _bytes + bytes);
    }

    /// <summary>Keeps everything that was added so far.</summary>
    public void Commit() => _committed = (_batches.Count, _records.Count);

    /// <summary>Drops what was added since the last <see cref="Commit"/>.</summary>
    public void Rollback()
    {
        _batches.RemoveRange(_committed.Batches, _batches.Count - _committed.Batches);
        _records.RemoveRange(_committed.Records, _records.Count - _committed.Records);
    }

    public void Flush()
    {
        if (_committed.Records > 0)
        {
            Build(_committed.Records);
            _committed = (_batches.Count, 0);
        }

        if (_records.Count > 0)
        {
            Build(_records.Count);
        }

        _bytes = 0;
    }

    public void Dispose()
    {
        _encoded.Dispose();
        _compressed.Dispose();
    }

    // A delay or expiry counted from when the record was produced, and must not start again.
    private static DeliveryAttributes DeliveryOf(RecordHeader[] headers)
    {
        var delivery = default(DeliveryAttributes);
        foreach (var header in headers)
        {
            try
            {
                delivery = DeliveryHeaders.IsRelativeTime(header)
                    ? delivery
                    : DeliveryHeaders.Apply(header, delivery, now: 0);
            }
            catch (InvalidDataException)
            {
                // Kafka has accepted the record, so the header stays an ordinary one.
            }
        }

        return delivery;
    }

    private Span<byte> Reserve(int length)
    {
        var memory = output.Take(length);
        _batches.Add(new(memory));
        return memory.Span;
    }

    /// <summary>Moves the first records into a batch.</summary>
    private void Build(int count)
    {
        var first = _records[0];
        var lastDelta = (int)(_records[count - 1].Offset - first.Offset);
        var isCompacted = lastDelta != count - 1;
        var (deliveries, maxTimestamp) = (new DeliveryBlockBuilder(), first.Timestamp);
        _encoded.Clear(reuseBuffer: true);
        for (var i = 0; i < count; i++)
        {
            Encode(_records[i], first, isCompacted);
            deliveries.Add(i, _records[i].Delivery);
            maxTimestamp = Math.Max(maxTimestamp, _records[i].Timestamp);
        }

        _records.RemoveRange(0, count);
        var records = _encoded.WrittenMemory.Span;
        var plainBytes = _compressed.Compress(_format.Codec, ref records);
        var block = deliveries.Build(count);
        var attributes = default(BatchAttributes)
            .With(plainBytes > 0 ? _format.Codec : CompressionType.None)
            .WithDeliveries(block.Length > 0);
        var blockAt = isCompacted ? CompactedBatch.RecordsAt : RecordBatchHeader.Size;
        var batch = Reserve(blockAt + block.Length + records.Length);
        new RecordBatchHeader
        {
            BaseOffset = first.Offset,
            Length = batch.Length,
            FormatVersion = RecordBatchHeader.CurrentFormatVersion,
            Attributes = isCompacted ? attributes.AsCompacted() : attributes,
            LastOffsetDelta = lastDelta,
            BaseTimestamp = first.Timestamp,
            MaxTimestamp = maxTimestamp,
            ProducerId = -1,
            ProducerEpoch = -1,
            BaseSequence = -1,
            RecordCount = count,
            PlainBytes = plainBytes,
        }.Write(batch);
        if (isCompacted)
        {
            // There is no earlier form of this batch, so its identity comes from what it has now.
            BinaryPrimitives.WriteUInt32LittleEndian(batch[CompactedBatch.OriginalCrcAt..], Crc32C.Compute(records));
            BinaryPrimitives.WriteInt32LittleEndian(batch[CompactedBatch.OriginalLengthAt..], batch.Length);
        }

        block.CopyTo(batch[blockAt..]);
        records.CopyTo(batch[(blockAt + block.Length)..]);
        RecordBatchHeader.Seal(batch);
    }

    private void Encode(in BatchRecord record, in BatchRecord first, bool isCompacted)
    {
        var at = _encoded.WrittenCount;
        var delta = _format.AppendTime is null ? unchecked(record.Timestamp - first.Timestamp) : AppendTimeDelta;
        RecordEncoding.Write(_encoded, delta, record.Key, record.Value, record.Headers);
        if (_format.AppendTime is not null)
        {
            _encoded.WrittenArray.AsSpan()[at + AppendTimeDeltaAt] = 0;
        }

        if (isCompacted)
        {
            // The array's header counts the offset delta as a fifth field.
            _encoded.WrittenArray.AsSpan()[at]++;
            var writer = new WireWriter(_encoded);
            writer.Write((int)(record.Offset - first.Offset));
            writer.Flush();
        }
    }
}
