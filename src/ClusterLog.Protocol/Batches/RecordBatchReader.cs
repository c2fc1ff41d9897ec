using System.Runtime.CompilerServices;
using ClusterLog.Protocol.Compression;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Batches;

/// <summary>
/// Goes through the records of a batch without copying them. Never throws for what the bytes hold: after the last
/// <see cref="TryRead"/>, <see cref="Error"/> tells an end from damage.
/// Records stand back to back after the header and the <see cref="DeliveryBlock"/>, or in the block that they are compressed
/// as, each an array of four or more values, of which later versions may append some:
/// <code>
/// timestampDelta  int         ms relative to the batch's baseTimestamp; may be negative
/// key             bin or nil
/// value           bin or nil
/// headers         map of str to bin or nil, or nil if there are none
/// offsetDelta     int         in compacted batches only: relative to the batch's baseOffset, higher than the one before
/// </code>
/// The records of a <see cref="KafkaBatch"/> are read alike.
/// </summary>
internal ref struct RecordBatchReader
{
    private const int FieldCount = 4;

    private readonly DeliveryBlock _deliveries;
    private WireReader _reader;

    // Offset of the next record. Plain records advance only this; _reader catches up when it is needed.
    private int _position;
    private int _read;
    private int _lastDelta = -1;
    private KafkaRecord _kafka;

    private RecordBatchReader(ReadOnlyMemory<byte> records, DeliveryBlock deliveries, scoped in RecordBatchHeader header)
    {
        (Records, _deliveries) = (records, deliveries);
        _reader = new WireReader(records) { Names = NameCache.OfHeaders };
        Header = header;
    }

    /// <summary>The header of the batch.</summary>
    public RecordBatchHeader Header { get; }

    /// <summary>The records, as they are encoded and not compressed: keys and values are parts of it.</summary>
    public ReadOnlyMemory<byte> Records { get; }

    /// <summary>What its records say about their delivery.</summary>
    public readonly DeliveryBlock Deliveries => _deliveries;

    /// <summary>What is wrong with the records, or null as long as nothing is.</summary>
    public string? Error { get; private set; }

    /// <summary>The record that was read last, as it is encoded in this batch's format.</summary>
    public ReadOnlyMemory<byte> Encoded { get; private set; }

    /// <summary>The size of that record in the native encoding, which is what size limits count.</summary>
    public readonly int NativeBytes => Header.Attributes.IsKafka ? _kafka.NativeBytes : Encoded.Length;

    /// <summary>How many fields that this build does not know the record has that was read last.</summary>
    public int UnknownFields { get; private set; }

    /// <summary>
    /// Checks a batch as it comes from a broker, its checksum included, and makes a reader of its records. Control
    /// batches and those of transactions are for the caller to pass over; read as records they are damage. What was
    /// compressed has memory of its own, which its records keep.
    /// </summary>
    public static BatchValidation TryOpen(ReadOnlyMemory<byte> batch, out RecordBatchReader reader) =>
        TryOpen(batch, memory: null, out reader);

    /// <inheritdoc cref="TryOpen(ReadOnlyMemory{byte}, out RecordBatchReader)"/>
    /// <param name="batch">The batch.</param>
    /// <param name="memory">Where compressed records are decompressed to; null for memory of their own.</param>
    /// <param name="reader">What reads the records.</param>
    public static BatchValidation TryOpen(
        ReadOnlyMemory<byte> batch, RecordMemory? memory, out RecordBatchReader reader)
    {
        reader = default;
        var validation = RecordBatchValidator.ValidateStored(batch.Span);
        return validation.IsValid ? TryOpenValidated(batch, memory, out reader) : validation;
    }

    /// <summary>The same for a batch that has passed <see cref="RecordBatchValidator.ValidateStored"/>.</summary>
    public static BatchValidation TryOpenValidated(ReadOnlyMemory<byte> batch, RecordMemory? memory, out RecordBatchReader reader)
    {
        reader = default;
        _ = RecordBatchHeader.TryRead(batch.Span, out var header);
        if (!DeliveryBlock.TryRead(batch.Span, header, out var deliveries, out var problem))
        {
            return new(ErrorCode.InvalidBatch, problem);
        }

        var records = batch[header.RecordsAt..];
        if (header.IsCompressed && Decompress(ref records, header, memory) is { } failure)
        {
            return failure;
        }

        reader = new RecordBatchReader(records, deliveries, header);
        return BatchValidation.Valid;
    }

    /// <summary>Reads the next record. False after the last, and at damage: then <see cref="Error"/> is set.</summary>
    public bool TryRead(out BatchRecord record)
    {
        record = default;
        if (Error is not null)
        {
            return false;
        }

        if (_read == Header.RecordCount)
        {
            if (_position < Records.Length)
            {
                Error = $"Batch at offset {Header.BaseOffset}: "
                    + $"{Records.Length - _position} unexpected bytes after its {_read} records.";
            }

            return false;
        }

        if (Header.Attributes.IsKafka)
        {
            return TryReadKafka(out record);
        }

        record = TryPassPlain(out var plain) ? ToRecord(plain) : ReadRecord();
        if (!_reader.Ok)
        {
            Error = $"Batch at offset {Header.BaseOffset}, record {_read} of {Header.RecordCount}: {_reader.Error}";
            record = default;
            return false;
        }

        if (!_deliveries.IsEmpty)
        {
            record = record with { Delivery = _deliveries[_read] };
        }

        _read++;
        return true;
    }

    /// <summary>Passes over records below an offset, while that is cheap: the next may still be below it.</summary>
    public void SkipTowards(long offset)
    {
        var count = Math.Min(offset - Header.BaseOffset, Header.RecordCount);
        while (_read < count && Error is null && (Header.Attributes.IsKafka ? TryPassKafka() : TryPassPlain(out _)))
        {
            _read++;
        }
    }

    /// <summary>The record that was read last in the native encoding, which may be written to scratch memory.</summary>
    public readonly ReadOnlySpan<byte> AsNative(RecordMemory scratch)
    {
        if (!Header.Attributes.IsKafka)
        {
            return Encoded.Span;
        }

        var native = scratch.Take(_kafka.NativeBytes + 1).Span;
        return native[.._kafka.WriteNative(Encoded.Span, Header.Attributes.HasAppendTime, native)];
    }

    private static BatchValidation? Decompress(
        ref ReadOnlyMemory<byte> records, in RecordBatchHeader header, RecordMemory? memory)
    {
        var compression = header.Attributes.Compression;
        var room = header.PlainBytes + (header.Attributes.IsKafka ? KafkaCompression.SlackBytes : 0);
        var plain = memory?.Take(room) ?? GC.AllocateUninitializedArray<byte>(room);
        var isValid = header.Attributes.IsKafka
            ? KafkaCompression.TryDecompress(compression, records.Span, plain.Span)
            : RecordCompression.TryDecompress(compression, records.Span, plain.Span);
        if (!isValid)
        {
            return new(
                ErrorCode.InvalidBatch,
                $"the records do not decompress with {compression} to the {header.PlainBytes} bytes that the header "
                + "declares");
        }

        records = plain[..header.PlainBytes];
        return null;
    }

    private bool TryReadKafka(out BatchRecord record)
    {
        if (!TryPassKafka())
        {
            Error = $"Batch at offset {Header.BaseOffset}, record {_read} of {Header.RecordCount}: malformed.";
            record = default;
            return false;
        }

        var bytes = Encoded = Records.Slice(_position - _kafka.Size, _kafka.Size);
        var timestamp = unchecked(Header.BaseTimestamp + (Header.Attributes.HasAppendTime ? 0 : _kafka.TimestampDelta));
        var offset = Header.BaseOffset + _read++;
        record = new(offset, timestamp, _kafka.Key.Of(bytes), _kafka.Value.Of(bytes), _kafka.ReadHeaders(bytes));
        return true;
    }

    private bool TryPassKafka()
    {
        if (!KafkaRecord.TryRead(Records.Span[_position..], out _kafka) || _kafka.OffsetDelta != _read)
        {
            return false;
        }

        _position += _kafka.Size;
        return true;
    }

    private bool TryPassPlain(out PlainRecord plain)
    {
        if (!PlainRecord.TryRead(Records.Span[_position..], out plain) || Header.Attributes.IsCompacted)
        {
            return false;
        }

        _position += plain.Size;
        return true;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private BatchRecord ToRecord(in PlainRecord plain)
    {
        (Encoded, UnknownFields) = (Records.Slice(_position - plain.Size, plain.Size), 0);
        var timestamp = unchecked(Header.BaseTimestamp + plain.TimestampDelta);
        return new BatchRecord(Header.BaseOffset + _read, timestamp, plain.Key.Of(Encoded), plain.Value.Of(Encoded), []);
    }

    private BatchRecord ReadRecord()
    {
        var isCompacted = Header.Attributes.IsCompacted;
        var start = _position;
        if (_reader.Consumed < start)
        {
            _reader.Advance(start - _reader.Consumed);
        }

        UnknownFields = WireArray.ReadHeader(ref _reader, isCompacted ? FieldCount + 1 : FieldCount);
        var timestamp = unchecked(Header.BaseTimestamp + _reader.ReadInt64());
        var key = ReadBytesOrNil();
        var value = ReadBytesOrNil();
        var headers = ReadHeaders();
        var delta = isCompacted ? ReadOffsetDelta() : _read;
        WireArray.SkipFields(ref _reader, UnknownFields);
        _position = (int)_reader.Consumed;
        Encoded = _reader.Ok ? Records[start.._position] : default;
        _lastDelta = delta;
        return new BatchRecord(Header.BaseOffset + delta, timestamp, key, value, headers);
    }

    private int ReadOffsetDelta()
    {
        var delta = _reader.ReadInt32();
        if (_reader.Ok && (delta <= _lastDelta || delta > Header.LastOffsetDelta))
        {
            _reader.Fail($"an offset delta above {_lastDelta}, at most {Header.LastOffsetDelta}", $"{delta}");
        }

        return delta;
    }

    private ReadOnlyMemory<byte>? ReadBytesOrNil()
    {
        if (_reader.TryReadNil())
        {
            return null;
        }

        var length = (int)_reader.ReadBinary().Length;
        return Records.Slice((int)_reader.Consumed - length, length);
    }

    private RecordHeader[] ReadHeaders()
    {
        if (_reader.TryReadNil())
        {
            return [];
        }

        var count = _reader.ReadMapHeader();
        if (count == 0)
        {
            return [];
        }

        // Each takes two bytes or more, so what is allocated stays in proportion to the bytes that are there.
        var headers = new RecordHeader[count];
        for (var i = 0; i < count && _reader.Ok; i++)
        {
            headers[i] = new(_reader.ReadName(), ReadBytesOrNil());
        }

        return headers;
    }
}
