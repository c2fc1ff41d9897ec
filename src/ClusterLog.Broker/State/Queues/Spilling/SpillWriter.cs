using System.Buffers;
using System.Runtime.InteropServices;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Storage.Encryption;

namespace ClusterLog.Broker.State.Queues.Spilling;

/// <summary>
/// Takes records out of their batches, and arranges them in chunks by priority, due time and offset. So a worker's
/// records share pages of the disk, which in the log they share with records that are delivered much later.
/// </summary>
/// <param name="now">In Unix milliseconds.</param>
/// <param name="tryWrite">Stores a chunk, which is valid only during the call. False ends the work.</param>
internal sealed class SpillWriter(long now, DataCipher? cipher, Func<SpillChunk, bool> tryWrite) : IDisposable
{
    /// <summary>A larger record is most of its batch, so that to read it from the log wastes little.</summary>
    public const int RecordBytesMax = 256 << 10;

    private const int ChunkBytes = 2 << 20;

    /// <summary>With fewer records of a batch, each stores the header: in memory it would outweigh them.</summary>
    private const int SharedHeaderRecordsMin = 8;

    // A sort key has the priority, the delay and the position in the chunk, from the highest bits to the lowest.
    private const int PositionBits = 21;
    private const int DelayBits = 37;

    private readonly RecordMemory _decompressed = new();
    private readonly RecordMemory _unsorted = new();
    private readonly RecordMemory _sorted = new();
    private readonly ArrayBufferWriter<byte> _scratch = new();
    private readonly List<long> _keys = [];
    private readonly List<(long Offset, int Position, int Length)> _records = [];
    private readonly List<(long Offset, byte[] Header)> _headers = [];
    private int _length;

    /// <summary>Adds records of a batch that follows the previous one. False if a chunk could not be written.</summary>
    /// <param name="offsets">Ascending, and within the batch.</param>
    public bool TryAdd(LogEntry entry, ReadOnlySpan<long> offsets)
    {
        // What is corrupt, or in Kafka's format, is read from the log as it is.
        if (!RecordBatchReader.TryOpen(entry.Payload, _decompressed, out var reader).IsValid
            || reader.Header.Attributes.IsKafka
            || reader.Header.Attributes.IsControl)
        {
            return true;
        }

        var header = ExcerptBuilder.HeaderOf(entry.Payload.Span, reader.Header);
        var isShared = offsets.Length >= SharedHeaderRecordsMin;
        while (!offsets.IsEmpty && reader.TryRead(out var record))
        {
            while (!offsets.IsEmpty && offsets[0] < record.Offset)
            {
                offsets = offsets[1..];
            }

            var isWanted = !offsets.IsEmpty && offsets[0] == record.Offset;
            if (!isWanted || reader.UnknownFields > 0 || reader.Encoded.Length > RecordBytesMax)
            {
                continue;
            }

            if (!HasRoomFor(record.Offset, reader.Encoded.Length) && !TryFlush())
            {
                return false;
            }

            if (isShared && (_headers.Count == 0 || _headers[^1].Header != header))
            {
                _headers.Add((record.Offset, header));
            }

            Add(record.Offset, new SpilledRecord(record.Delivery, isShared ? default : header, reader.Encoded));
        }

        return true;
    }

    /// <summary>Writes what was added since the last chunk. False if that fails.</summary>
    public bool TryFlush()
    {
        if (_records.Count == 0)
        {
            return true;
        }

        var first = _records[0].Offset;
        var end = _records[^1].Offset + 1;
        var records = CollectionsMarshal.AsSpan(_records);
        CollectionsMarshal.AsSpan(_keys).Sort(records);
        var unsorted = _unsorted.Take(ChunkBytes).Span;
        var sorted = _sorted.Take(_length);
        var position = 0;
        foreach (ref var record in records)
        {
            unsorted.Slice(record.Position, record.Length).CopyTo(sorted.Span[position..]);
            record.Position = position;
            position += record.Length;
        }

        var isWritten = tryWrite(new SpillChunk(first, end, sorted, _records, _headers));
        _keys.Clear();
        _records.Clear();
        _headers.Clear();
        _length = 0;
        return isWritten;
    }

    public void Dispose()
    {
        _decompressed.Dispose();
        _unsorted.Dispose();
        _sorted.Dispose();
    }

    private bool HasRoomFor(long offset, int recordBytes) =>
        _length + recordBytes + SpilledRecord.OverheadBytesMax <= ChunkBytes
        && (_records.Count == 0 || SpillFile.CanSpan(_records[0].Offset, offset));

    private void Add(long offset, in SpilledRecord record)
    {
        long rank = DeliveryAttributes.PriorityMax - record.Delivery.Priority;
        var delay = Math.Clamp(record.Delivery.NotBefore - now, 0, (1L << DelayBits) - 1);
        _keys.Add((((rank << DelayBits) + delay) << PositionBits) + _length);

        var length = record.Write(_unsorted.Take(ChunkBytes).Span[_length..], offset, cipher, _scratch);
        _records.Add((offset, _length, length));
        _length += length;
    }
}
