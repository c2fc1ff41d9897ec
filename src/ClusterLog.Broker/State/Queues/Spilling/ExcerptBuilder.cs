using System.Buffers;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Queues.Spilling;

/// <summary>
/// Puts spilled records back into batches, one for each batch of the log that they come from. A worker cannot tell
/// these from what <see cref="CompactedBatch.TryExtract(ReadOnlyMemory{byte}, long, long)"/> cuts out of the log.
/// </summary>
internal sealed class ExcerptBuilder
{
    /// <summary>A batch's header, with the checksum and length that it was produced with.</summary>
    public const int HeaderBytes = CompactedBatch.RecordsAt;

    private readonly List<LogEntry> _entries = [];
    private readonly ArrayBufferWriter<byte> _records = new();
    private DeliveryBlockBuilder _deliveries = new();
    private ReadOnlyMemory<byte> _headerBytes;
    private RecordBatchHeader _header;
    private int _count;

    /// <summary>What has to be kept of a valid batch to rebuild it.</summary>
    public static byte[] HeaderOf(ReadOnlySpan<byte> batch, in RecordBatchHeader header)
    {
        if (header.Attributes.IsCompacted)
        {
            return batch[..HeaderBytes].ToArray();
        }

        // A header has the checksum and the length side by side, as a compacted batch has the original ones.
        var original = batch[RecordBatchHeader.CrcAt..RecordBatchHeader.FormatVersionAt];
        return [.. batch[..RecordBatchHeader.Size], .. original];
    }

    /// <summary>Adds the record with the next higher offset.</summary>
    public void Add(long offset, ReadOnlyMemory<byte> header, in SpilledRecord record)
    {
        if (_count == 0 || offset >= _header.NextOffset)
        {
            EndBatch();
            _headerBytes = header;
            _ = RecordBatchHeader.TryRead(header.Span, out _header);
        }

        CompactedBatch.Copy(record.Encoded.Span, (int)(offset - _header.BaseOffset), _records);
        _deliveries.Add(_count++, record.Delivery);
    }

    /// <summary>The batches, by offset. The entries have no index and no term.</summary>
    public IReadOnlyList<LogEntry> Build()
    {
        EndBatch();
        return _entries;
    }

    private void EndBatch()
    {
        if (_count == 0)
        {
            return;
        }

        var block = _deliveries.Build(_count);
        byte[] batch = [.. _headerBytes.Span, .. block, .. _records.WrittenSpan];
        var header = _header with
        {
            Length = batch.Length,
            Attributes = _header.Attributes.AsCompacted().With(CompressionType.None).WithDeliveries(block.Length > 0),
            RecordCount = _count,
            PlainBytes = 0,
        };
        header.Write(batch);
        RecordBatchHeader.Seal(batch);
        var offsets = header.LastOffsetDelta + 1;
        _entries.Add(new(default, default, EntryKind.Data, header.BaseOffset, offsets, header.MaxTimestamp, batch));

        _records.ResetWrittenCount();
        _deliveries = new DeliveryBlockBuilder();
        _count = 0;
    }
}
