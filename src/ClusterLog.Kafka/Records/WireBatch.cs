using System.Buffers.Binary;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Kafka.Records;

/// <summary>Reads a batch of message format 2 in place. <see cref="KafkaBatchHeader"/> has the layout.</summary>
internal readonly struct WireBatch(ReadOnlyMemory<byte> bytes)
{
    /// <summary>Every format starts with an offset and the length of the rest, and has its number at byte 16.</summary>
    public const int PrefixBytes = 12;
    public const int MagicAt = 16;
    public const int Magic = 2;
    public const int CodecBits = 0x07;
    public const int AppendTimeBit = 0x08;

    public const int TransactionalBit = 0x10;
    public const int ControlBit = 0x20;
    public const int CrcAt = 17;
    public const int AttributesAt = 21;
    public const int LastDeltaAt = 23;
    public const int CountAt = 57;

    public ReadOnlyMemory<byte> Bytes => bytes;

    public long BaseOffset => BinaryPrimitives.ReadInt64BigEndian(bytes.Span);

    public int LeaderEpoch => BinaryPrimitives.ReadInt32BigEndian(bytes.Span[PrefixBytes..]);

    public CompressionType Compression => (CompressionType)(Attributes & CodecBits);

    public bool HasAppendTime => (Attributes & AppendTimeBit) != 0;

    public bool IsTransactional => (Attributes & TransactionalBit) != 0;

    public bool IsControl => (Attributes & ControlBit) != 0;

    public int LastOffsetDelta => BinaryPrimitives.ReadInt32BigEndian(bytes.Span[LastDeltaAt..]);

    public long LastOffset => BaseOffset + LastOffsetDelta;

    /// <summary>What timestamp deltas count from. Compaction may have replaced it with a delete horizon.</summary>
    public long BaseTimestamp => BinaryPrimitives.ReadInt64BigEndian(bytes.Span[27..]);

    public long MaxTimestamp => BinaryPrimitives.ReadInt64BigEndian(bytes.Span[35..]);

    public long ProducerId => KafkaBatchHeader.ProducerOf(bytes.Span).Id;

    public int Count => BinaryPrimitives.ReadInt32BigEndian(bytes.Span[CountAt..]);

    /// <summary>See <see cref="KafkaBatchHeader.CreatedEmptySequence"/>.</summary>
    public bool WasCreatedEmpty =>
        (Count, ProducerId, BaseSequence) is (0, -1, KafkaBatchHeader.CreatedEmptySequence);

    public ReadOnlyMemory<byte> Records => bytes[KafkaBatchHeader.Size..];

    public bool HasValidCrc =>
        BinaryPrimitives.ReadUInt32BigEndian(bytes.Span[CrcAt..]) == Crc32C.Compute(bytes.Span[AttributesAt..]);

    public int BaseSequence => KafkaBatchHeader.SequenceOf(bytes.Span);

    private int Attributes => BinaryPrimitives.ReadInt16BigEndian(bytes.Span[AttributesAt..]);

    /// <summary>Cuts the first batch or message off a record set. False if the rest is empty or incomplete.</summary>
    /// <exception cref="InvalidDataException">Its length is impossible.</exception>
    public static bool TryTake(ref ReadOnlyMemory<byte> records, out ReadOnlyMemory<byte> entry)
    {
        entry = default;
        if (records.Length < PrefixBytes)
        {
            return false;
        }

        var length = PrefixBytes + (long)BinaryPrimitives.ReadInt32BigEndian(records.Span[sizeof(long)..]);
        if (length > records.Length)
        {
            return false;
        }

        entry = length > MagicAt ? records[..(int)length] : throw new InvalidDataException($"it has {length} bytes");
        records = records[entry.Length..];
        return true;
    }

    /// <summary>
    /// Gives the header of a record set's first batch, unverified. For an old format or an incomplete header, it has no
    /// leader epoch. False if the set is empty.
    /// </summary>
    public static bool TryPeek(ReadOnlyMemory<byte> records, out (long BaseOffset, int LeaderEpoch, int Count) first)
    {
        var batch = new WireBatch(records);
        first = records.Length >= KafkaBatchHeader.Size && records.Span[MagicAt] == Magic
            ? (batch.BaseOffset, batch.LeaderEpoch, batch.Count)
            : (-1, -1, 0);
        return !records.IsEmpty;
    }

    /// <exception cref="InvalidDataException">The entry is not a batch with a correct CRC and header.</exception>
    public static WireBatch Open(ReadOnlyMemory<byte> entry)
    {
        if (entry.Span[MagicAt] != Magic || entry.Length < KafkaBatchHeader.Size)
        {
            throw new InvalidDataException($"it has message format {entry.Span[MagicAt]} and {entry.Length} bytes");
        }

        var batch = new WireBatch(entry);
        if (!batch.HasValidCrc)
        {
            throw new InvalidDataException("its CRC does not match its contents");
        }

        return batch is { BaseOffset: >= 0 and < long.MaxValue - int.MaxValue, LastOffsetDelta: >= 0, Count: >= 0 }
            ? batch
            : throw new InvalidDataException("its header has a negative offset or count");
    }

    /// <summary>Whether a control batch ends an aborted transaction. Its key has a version and a type.</summary>
    public bool IsAbortMarker(ReadOnlyMemory<byte> plain)
    {
        if (Count == 0)
        {
            return false;
        }

        var record = new KafkaReader(plain);
        _ = (record.ReadVarint(), record.ReadInt8(), record.ReadVarint(), record.ReadVarint());
        return record.TakeOrNull(record.ReadVarint()).GetValueOrDefault().Span is [_, _, 0, 0, ..];
    }
}
