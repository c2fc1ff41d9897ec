using System.Buffers;
using ClusterLog.Protocol.Compression;

namespace ClusterLog.Protocol.Batches;

/// <summary>
/// Collects records as the bytes of one batch. Owns a pooled buffer that grows with the records and is used again
/// after <see cref="Clear"/>. One thread at a time.
/// </summary>
internal sealed class RecordBatchBuilder : IBufferWriter<byte>, IDisposable
{
    private const int CapacityMin = 256;

    private byte[] _buffer = [];
    private int _written = RecordBatchHeader.Size;

    // Behind the delivery block, which grows with the records and is written when the batch is built.
    private int _recordsAt = RecordBatchHeader.Size;
    private DeliveryBlockBuilder? _deliveries;
    private long _baseTimestamp;
    private long _maxTimestamp;
    private CompressionType _compression;
    private int _plainBytes;

    /// <summary>Makes a builder whose buffer has room for so many bytes before it first grows.</summary>
    public RecordBatchBuilder(int capacityBytes = 16 * 1024) => Renew(capacityBytes);

    /// <summary>The number of records so far.</summary>
    public int Count { get; private set; }

    /// <summary>Whether the records are compressed, so that none can be appended.</summary>
    public bool IsCompressed => _compression != CompressionType.None;

    /// <summary>The bytes of the batch so far, its header included, and its <see cref="DeliveryBlock"/> once it is built.</summary>
    public int SizeBytes => _written;

    /// <summary>
    /// The most bytes that the batch has besides the next record, by which a caller knows before <see cref="Append"/> whether
    /// it would become too large: the first record that says something about its delivery has all others take place in the block.
    /// </summary>
    public int SizeBytesBefore(in DeliveryAttributes delivery) => delivery.IsNone && _deliveries is null
        ? _written
        : RecordBatchHeader.Size + Records.Length + DeliveryBlockBuilder.BytesMaxOf(Count + 1) + (_deliveries?.AttributeBytesMax ?? 0);

    /// <summary>The most bytes that a record can add to a batch.</summary>
    public static long RecordBytesMaxOf(
        ReadOnlySpan<byte> key,
        ReadOnlySpan<byte> value,
        ReadOnlySpan<RecordHeader> headers = default,
        in DeliveryAttributes delivery = default) =>
        RecordEncoding.BytesMaxOf(key, value, headers) + DeliveryBlockBuilder.BytesMaxOf(delivery);

    /// <summary>Appends a record.</summary>
    /// <param name="timestamp">Unix ms.</param>
    /// <param name="key">What the record is about, or null.</param>
    /// <param name="value">Its content, or null.</param>
    /// <param name="headers">Its headers.</param>
    /// <param name="delivery">What it says about its delivery.</param>
    /// <returns>The bytes that the record takes.</returns>
    public int Append(
        long timestamp,
        ReadOnlyMemory<byte>? key,
        ReadOnlyMemory<byte>? value,
        ReadOnlySpan<RecordHeader> headers = default,
        in DeliveryAttributes delivery = default)
    {
        if (IsCompressed)
        {
            throw new InvalidOperationException("The records are already compressed.");
        }

        if (Count == 0)
        {
            (_baseTimestamp, _maxTimestamp) = (timestamp, timestamp);
        }

        var before = _written;
        try
        {
            RecordEncoding.Write(this, unchecked(timestamp - _baseTimestamp), key, value, headers);
        }
        catch (Exception)
        {
            // A header's name that is no valid text, or no memory: half a record must not stay behind.
            _written = before;
            throw;
        }

        if (!delivery.IsNone)
        {
            (_deliveries ??= new()).Add(Count, delivery);
        }

        _maxTimestamp = Math.Max(_maxTimestamp, timestamp);
        Count++;
        return _written - before;
    }

    /// <summary>
    /// Compresses the records as one block. They stay as they are where that does not make them smaller, and where they are
    /// more than a reader would decompress.
    /// </summary>
    public void Compress(CompressionType compression)
    {
        var records = Records;
        if (compression == CompressionType.None || IsCompressed || records.Length is 0 or > ProtocolLimits.DecompressedBytesMax)
        {
            return;
        }

        var output = BufferPool.Bytes.Rent(_written);
        var room = output.AsSpan(_recordsAt, records.Length - 1);
        if (RecordCompression.TryCompress(compression, records, room, out var written))
        {
            (_compression, _plainBytes) = (compression, records.Length);
            Replace(output, written);
        }
        else
        {
            BufferPool.Bytes.Return(output);
        }
    }

    /// <summary>Takes back what <see cref="Compress"/> did.</summary>
    public void Decompress()
    {
        if (!IsCompressed)
        {
            return;
        }

        var output = BufferPool.Bytes.Rent(_recordsAt + _plainBytes);
        if (!RecordCompression.TryDecompress(_compression, Records, output.AsSpan(_recordsAt, _plainBytes)))
        {
            throw new InvalidOperationException(
                $"Cannot decompress the {_plainBytes} bytes that were compressed with {_compression}.");
        }

        Replace(output, _plainBytes);
        (_compression, _plainBytes) = (CompressionType.None, 0);
    }

    /// <summary>
    /// Completes the batch. The bytes are the builder's and stay as they are until the next append, build, clear or
    /// dispose. A batch may be built again with another epoch or sequence.
    /// </summary>
    /// <param name="producerId">The producer's id; -1 for a batch that is not checked for duplicates.</param>
    /// <param name="producerEpoch">The producer's epoch; -1 without an id.</param>
    /// <param name="baseSequence">The sequence of the first record; -1 without an id.</param>
    public Memory<byte> Build(long producerId = -1, int producerEpoch = -1, int baseSequence = -1)
    {
        if (Count == 0)
        {
            throw new InvalidOperationException("A batch must have at least 1 record.");
        }

        if (_deliveries is not null)
        {
            WriteDeliveries(_deliveries.Build(Count));
        }

        var batch = _buffer.AsMemory(0, _written);
        new RecordBatchHeader
        {
            Length = _written,
            FormatVersion = RecordBatchHeader.CurrentFormatVersion,
            Attributes = default(BatchAttributes).With(_compression).WithDeliveries(_deliveries is not null),
            LastOffsetDelta = Count - 1,
            BaseTimestamp = _baseTimestamp,
            MaxTimestamp = _maxTimestamp,
            ProducerId = producerId,
            ProducerEpoch = producerEpoch,
            BaseSequence = baseSequence,
            RecordCount = Count,
            PlainBytes = _plainBytes,
        }.Write(batch.Span);
        RecordBatchHeader.Seal(batch.Span);
        return batch;
    }

    /// <summary>Drops the records and keeps the buffer.</summary>
    public void Clear()
    {
        (_written, _recordsAt, _deliveries) = (RecordBatchHeader.Size, RecordBatchHeader.Size, null);
        (_compression, _plainBytes) = (CompressionType.None, 0);
        Count = 0;
    }

    /// <summary>Makes it as a new one is, also once it has been disposed.</summary>
    public void Renew(int capacityBytes)
    {
        Dispose();
        _buffer = BufferPool.Bytes.Rent(Math.Max(capacityBytes, CapacityMin));
    }

    /// <summary>Gives the buffer back; what it built may not be used afterwards, nor the builder until it is renewed.</summary>
    public void Dispose()
    {
        var buffer = _buffer;
        _buffer = [];
        Clear();
        if (buffer.Length > 0)
        {
            BufferPool.Bytes.Return(buffer);
        }
    }

    private Span<byte> Records => _buffer.AsSpan(_recordsAt, _written - _recordsAt);

    void IBufferWriter<byte>.Advance(int count) => _written += count;

    Memory<byte> IBufferWriter<byte>.GetMemory(int sizeHint)
    {
        EnsureRoom(sizeHint);
        return _buffer.AsMemory(_written);
    }

    Span<byte> IBufferWriter<byte>.GetSpan(int sizeHint)
    {
        EnsureRoom(sizeHint);
        return _buffer.AsSpan(_written);
    }

    private void Replace(byte[] buffer, int recordsBytes)
    {
        BufferPool.Bytes.Return(_buffer);
        (_buffer, _written) = (buffer, _recordsAt + recordsBytes);
    }

    /// <summary>Writes the block to the head of the batch, and moves the records to where it ends.</summary>
    private void WriteDeliveries(byte[] block)
    {
        var recordsAt = RecordBatchHeader.Size + block.Length;
        EnsureRoom(recordsAt - _recordsAt);
        Records.CopyTo(_buffer.AsSpan(recordsAt));
        (_written, _recordsAt) = (_written + recordsAt - _recordsAt, recordsAt);
        block.CopyTo(_buffer, RecordBatchHeader.Size);
    }

    private void EnsureRoom(int sizeHint)
    {
        var needed = Math.Max(sizeHint, 1);
        if (_buffer.Length - _written >= needed)
        {
            return;
        }

        ObjectDisposedException.ThrowIf(_buffer.Length == 0, this);
        var larger = BufferPool.Bytes.Rent(checked(Math.Max(_written + needed, _buffer.Length * 2)));
        _buffer.AsSpan(0, _written).CopyTo(larger);
        BufferPool.Bytes.Return(_buffer);
        _buffer = larger;
    }
}
