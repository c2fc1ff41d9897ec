using System.Buffers.Binary;
using System.Text;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using MessagePack;

namespace ClusterLog.Protocol.Batches;

/// <summary>
/// What the records of a batch say about their delivery, in one place at its head: whoever hands out work reads it without
/// decompressing and opening the records. Immutable.
/// </summary>
/// <remarks>
/// It stands where the records would begin, and they behind it; it is never compressed:
/// <code>
/// u32    blockBytes   little-endian: the bytes of the array
/// array  [priorities, notBefore, routingKeys, messageIds?, producedCount?, keyHashes?, expiries?], of which later versions may append some
/// </code>
/// All but the count are columns: nil if no record has the attribute, one value if all have the same, or else an array with a value
/// for each record that is in the batch, 0 or an empty text for those without. The last four are absent from where on they
/// would say nothing. The produced count is that of the records that the producer sent, where the leader has left out duplicates.
/// </remarks>
internal sealed class DeliveryBlock
{
    /// <summary>The bytes of the length in front of the block.</summary>
    public const int LengthBytes = 4;

    /// <summary>The columns that every block has.</summary>
    public const int ColumnCount = 3;

    /// <summary>The fields of a block that has message ids.</summary>
    public const int FieldCountWithMessageIds = 4;

    /// <summary>The fields of a block whose batch was produced with more records.</summary>
    public const int FieldCountWithProduced = 5;

    /// <summary>The fields of a block that has the hashes of keys.</summary>
    public const int FieldCountWithKeyHashes = 6;

    /// <summary>The fields of a block that has expiry times.</summary>
    public const int FieldCountWithExpiries = 7;

    private const byte ThreeFields = 0x90 | ColumnCount;

    private static readonly DeliveryBlock Empty = new([], [], []);

    // Of each column no value, one for all records, or one for each.
    private readonly byte[] _priorities;
    private readonly long[] _notBefore;
    private readonly string[] _routingKeys;

    private DeliveryBlock(byte[] priorities, long[] notBefore, string[] routingKeys)
    {
        (_priorities, _notBefore, _routingKeys) = (priorities, notBefore, routingKeys);
    }

    private delegate T ValueReader<T>(ref WireReader reader);

    /// <summary>Whether the batch has no block, so that no record says anything.</summary>
    public bool IsEmpty => this == Empty;

    /// <summary>Whether the block has a place for message ids, were it empty: then it stays so, whatever records go.</summary>
    public bool HasMessageIds { get; private init; }

    /// <summary>
    /// Whether the block is about the delivery of records, and not about their message ids alone. Partitions remember where the first
    /// such batch was, so that this stays as it is, too.
    /// </summary>
    public bool IsAboutDelivery => !HasMessageIds || _priorities.Length + _notBefore.Length + _routingKeys.Length > 0;

    /// <summary>How many records the producer sent, where the leader has left out some; else 0.</summary>
    public int ProducedCount { get; private init; }

    /// <summary>Whether it tells the keys of the records apart, so that these need not be opened for that.</summary>
    public bool HasKeyHashes => KeyHashes.Length > 0;

    /// <summary>Whether the place for message ids is empty, and there only since key hashes or expiry times stand behind it.</summary>
    public bool HasKeyHashesWithoutIds => (HasKeyHashes || HasExpiries) && MessageIds.Length == 0;

    /// <summary>Whether the block has a column of expiry times. It keeps the column when records are removed.</summary>
    public bool HasExpiries => Expiries.Length > 0;

    private long[] Expiries { get; init; } = [];

    private ulong[] KeyHashes { get; init; } = [];

    private string[] MessageIds { get; init; } = [];

    /// <summary>What a record says.</summary>
    /// <param name="recordIndex">Its place among the records that are in the batch, from 0.</param>
    public DeliveryAttributes this[int recordIndex] => IsEmpty
        ? default
        : new(ValueOf(_priorities, recordIndex), ValueOf(_notBefore, recordIndex), ValueOf(_routingKeys, recordIndex)!)
        {
            MessageId = ValueOf(MessageIds, recordIndex)!,
            KeyHash = ValueOf(KeyHashes, recordIndex),
            ExpiresAt = ValueOf(Expiries, recordIndex),
        };

    /// <summary>Whether the batch has a block with more than three columns: a look at one byte, that most batches are spared.</summary>
    public static bool MayHaveMessageIds(ReadOnlySpan<byte> batch, in RecordBatchHeader header) =>
        header.Attributes.HasDeliveries && header.DeliveryBytes > LengthBytes
        && batch[header.DeliveriesAt + LengthBytes] != ThreeFields;

    /// <summary>A bit for each priority that a batch with a block names. Allocates nothing, and never throws.</summary>
    public static uint PrioritiesOf(ReadOnlyMemory<byte> batch, in RecordBatchHeader header)
    {
        var reader = new WireReader(batch[Math.Min(header.DeliveriesAt + LengthBytes, batch.Length)..]);
        WireArray.ReadHeader(ref reader, ColumnCount);
        if (!reader.Ok || reader.TryReadNil())
        {
            return 0;
        }

        var priorities = 0u;
        var count = reader.PeekType() == MessagePackType.Array ? reader.ReadArrayHeader() : 1;
        for (var i = 0; i < count && reader.Ok; i++)
        {
            priorities |= 1u << ReadPriority(ref reader);
        }

        return reader.Ok ? priorities : 0;
    }

    /// <summary>Reads the block of a batch; one without gives an empty block. Never throws for what the bytes hold.</summary>
    /// <param name="batch">The whole batch.</param>
    /// <param name="header">Its header.</param>
    /// <param name="block">The block; empty where it is damaged.</param>
    /// <param name="problem">What was expected and found; empty if nothing is wrong.</param>
    public static bool TryRead(
        ReadOnlySpan<byte> batch, in RecordBatchHeader header, out DeliveryBlock block, out string problem)
    {
        (block, problem) = (Empty, string.Empty);
        if (!header.Attributes.HasDeliveries)
        {
            return true;
        }

        var rest = batch[Math.Min(header.DeliveriesAt, batch.Length)..];
        if (!BinaryPrimitives.TryReadUInt32LittleEndian(rest, out var blockBytes) || blockBytes > rest.Length - LengthBytes)
        {
            problem = $"the delivery block is truncated: its length is {blockBytes} bytes, "
                + $"but only {rest.Length} remain, including the length field";
            return false;
        }

        using var memory = new RecordMemory();
        var bytes = memory.Take((int)blockBytes);
        rest.Slice(LengthBytes, bytes.Length).CopyTo(bytes.Span);
        var reader = new WireReader(bytes);
        var read = Read(ref reader, header.RecordCount);
        if (reader.Ok && !reader.End)
        {
            reader.Fail("the end of the block", $"{reader.Remaining} more bytes");
        }

        if (!reader.Ok)
        {
            problem = $"the delivery block cannot be read. {reader.Error}";
            return false;
        }

        block = read;
        return true;
    }

    /// <summary>
    /// The bytes of a block and its length in front, by what that says, but no more than there are: so no batch leads its
    /// reader behind its end.
    /// </summary>
    /// <param name="rest">A batch from its block on.</param>
    public static int SizeOf(ReadOnlySpan<byte> rest) =>
        BinaryPrimitives.TryReadUInt32LittleEndian(rest, out var blockBytes)
            ? (int)Math.Min(LengthBytes + (long)blockBytes, rest.Length)
            : rest.Length;

    private static DeliveryBlock Read(ref WireReader reader, int recordCount)
    {
        var appended = WireArray.ReadHeader(ref reader, ColumnCount);
        var block = new DeliveryBlock(
            ReadColumn(ref reader, recordCount, ReadPriority),
            ReadColumn(ref reader, recordCount, ReadNotBefore),
            ReadColumn(ref reader, recordCount, ReadRoutingKey))
        {
            HasMessageIds = appended > 0,
            MessageIds = appended > 0 ? ReadColumn(ref reader, recordCount, ReadMessageId) : [],
            ProducedCount = appended > 1 ? ReadProducedCount(ref reader, recordCount) : 0,
            KeyHashes = appended > 2 ? ReadAppended(ref reader, recordCount, static (ref WireReader column) => column.ReadUInt64()) : [],
            Expiries = appended > 3 ? ReadAppended(ref reader, recordCount, ReadNotBefore) : [],
        };
        WireArray.SkipFields(ref reader, appended - (FieldCountWithExpiries - ColumnCount));
        return block;
    }

    private static T[] ReadColumn<T>(ref WireReader reader, int recordCount, ValueReader<T> readValue)
    {
        if (reader.TryReadNil())
        {
            return [];
        }

        if (reader.PeekType() != MessagePackType.Array)
        {
            return [readValue(ref reader)];
        }

        var count = reader.ReadArrayHeader();
        if (count != recordCount)
        {
            reader.Fail($"a value for each of {recordCount} records", $"{count}");
            return [];
        }

        // Each takes a byte or more, so what is allocated stays in proportion to the bytes that are there.
        var values = new T[count];
        for (var i = 0; i < count && reader.Ok; i++)
        {
            values[i] = readValue(ref reader);
        }

        return values;
    }

    private static byte ReadPriority(ref WireReader reader)
    {
        var priority = reader.ReadByte();
        if (priority > DeliveryAttributes.PriorityMax)
        {
            reader.Fail($"a priority of 0 to {DeliveryAttributes.PriorityMax}", $"{priority}");
        }

        return priority;
    }

    private static long ReadNotBefore(ref WireReader reader)
    {
        var notBefore = reader.ReadInt64();
        if (notBefore is < 0 or > DeliveryAttributes.NotBeforeMax)
        {
            reader.Fail($"a time of 0 to {DeliveryAttributes.NotBeforeMax} ms", $"{notBefore}");
        }

        return notBefore;
    }

    private static string ReadRoutingKey(ref WireReader reader) =>
        ReadText(ref reader, "a routing key", DeliveryAttributes.RoutingKeyBytesMax);

    private static string ReadMessageId(ref WireReader reader) =>
        ReadText(ref reader, "a message id", DeliveryAttributes.MessageIdBytesMax);

    private static string ReadText(ref WireReader reader, string what, int bytesMax)
    {
        var text = reader.ReadString();
        if (Encoding.UTF8.GetByteCount(text) is var bytes && bytes > bytesMax)
        {
            reader.Fail($"{what} of at most {bytesMax} bytes", $"one of {bytes}");
        }

        return text;
    }

    private static int ReadProducedCount(ref WireReader reader, int recordCount)
    {
        var produced = reader.ReadInt32();
        if (reader.Ok && produced != 0 && produced <= recordCount)
        {
            reader.Fail($"a produced record count of 0 or more than {recordCount}", $"{produced}");
        }

        return produced;
    }

    /// <summary>Earlier versions store whatever stands here: what is no such column counts as none, and not as damage.</summary>
    private static T[] ReadAppended<T>(ref WireReader reader, int recordCount, ValueReader<T> readValue)
    {
        var attempt = reader;
        var values = ReadColumn(ref attempt, recordCount, readValue);
        reader.Skip();
        return attempt.Ok ? values : [];
    }

    private static T? ValueOf<T>(T[] column, int recordIndex) => column.Length switch
    {
        0 => default,
        1 => column[0],
        _ => column[recordIndex],
    };
}
