using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Batches;

/// <summary>Collects what records say about their delivery, and writes it as a <see cref="DeliveryBlock"/>. One thread at a time.</summary>
internal sealed class DeliveryBlockBuilder
{
    // What a record takes at most: in each column a byte, and beside it the rest of two long numbers and of two texts.
    private const int RecordBytesMin = DeliveryBlock.FieldCountWithMessageIds + 2;
    private const int NotBeforeBytesMax = 8;
    private const int TextHeaderBytesMax = 1;
    private const int OverheadBytesMax = DeliveryBlock.LengthBytes + 1 + (DeliveryBlock.FieldCountWithExpiries * 5);

    private readonly List<DeliveryAttributes> _records = [];

    private delegate void ValueWriter<T>(ref WireWriter writer, T value);

    /// <summary>Whether no record says anything: then there is no block.</summary>
    public bool IsEmpty => _records.Count == 0;

    /// <summary>The most bytes that what records have said takes, beyond <see cref="BytesMaxOf(int)"/>.</summary>
    public int AttributeBytesMax { get; private set; }

    /// <summary>The most bytes of a block of so many records that say nothing.</summary>
    public static int BytesMaxOf(int recordCount) => OverheadBytesMax + (recordCount * RecordBytesMin);

    /// <summary>The most bytes that what a record says adds to that.</summary>
    public static int BytesMaxOf(in DeliveryAttributes delivery) => delivery.IsNone
        ? 0
        : NotBeforeBytesMax + TextBytesMaxOf(delivery.RoutingKey) + TextBytesMaxOf(delivery.MessageId)
            + (delivery.KeyHash == 0 ? 0 : sizeof(ulong)) + (delivery.ExpiresAt == 0 ? 0 : sizeof(long));

    /// <summary>Takes what a record says. Those that say nothing need not be added.</summary>
    /// <param name="recordIndex">Its place in the batch, behind that of the last one that was added.</param>
    /// <param name="delivery">What it says.</param>
    public void Add(int recordIndex, in DeliveryAttributes delivery)
    {
        if (!delivery.IsNone)
        {
            Fill(recordIndex);
            _records.Add(delivery);
            AttributeBytesMax += BytesMaxOf(delivery);
        }
    }

    /// <summary>The block of a batch of so many records, its length in front; empty if none says anything.</summary>
    public byte[] Build(int recordCount) => IsEmpty
        ? []
        : Write(recordCount, _records.Exists(static record => record.MessageId.Length > 0), isAboutDelivery: false, producedCount: 0, hadExpiries: false);

    /// <summary>
    /// The block of a batch that had one, and out of which records were taken. What partitions remember of it stays so: whether it is
    /// about delivery, and has a place for message ids.
    /// </summary>
    /// <param name="recordCount">How many are left; 0 or more.</param>
    /// <param name="original">The block that the batch had.</param>
    /// <param name="producedCount">See <see cref="DeliveryBlock.ProducedCount"/>.</param>
    public byte[] BuildAnew(int recordCount, DeliveryBlock original, int producedCount) =>
        Write(recordCount, original.HasMessageIds, original.IsAboutDelivery, producedCount, original.HasExpiries);

    private static int TextBytesMaxOf(string text) => text.Length == 0 ? 0 : TextHeaderBytesMax + Encoding.UTF8.GetByteCount(text);

    private byte[] Write(int recordCount, bool hasMessageIds, bool isAboutDelivery, int producedCount, bool hadExpiries)
    {
        Fill(recordCount);
        var output = new ArrayBufferWriter<byte>(BytesMaxOf(recordCount) + AttributeBytesMax);
        var writer = new WireWriter(output);
        var hasExpiries = hadExpiries || _records.Exists(static record => record.ExpiresAt != 0);
        var hasKeyHashes = hasExpiries || _records.Exists(static record => record.KeyHash != 0);
        writer.WriteArrayHeader(
            hasExpiries ? DeliveryBlock.FieldCountWithExpiries
            : hasKeyHashes ? DeliveryBlock.FieldCountWithKeyHashes
            : producedCount > 0 ? DeliveryBlock.FieldCountWithProduced
            : hasMessageIds ? DeliveryBlock.FieldCountWithMessageIds
            : DeliveryBlock.ColumnCount);
        if (isAboutDelivery && hasMessageIds && _records.TrueForAll(static record => (record with { MessageId = "", KeyHash = 0, ExpiresAt = 0 }).IsNone))
        {
            // The priority of them all: three times nil would be a block of message ids alone.
            writer.Write((byte)0);
        }
        else
        {
            WriteColumn(ref writer, record => record.Priority, (byte)0, (ref writer, value) => writer.Write(value));
        }

        WriteColumn(ref writer, record => record.NotBefore, 0L, (ref writer, value) => writer.Write(value));
        WriteColumn(ref writer, record => record.RoutingKey, string.Empty, (ref writer, value) => writer.Write(value));
        if (hasMessageIds || hasKeyHashes)
        {
            WriteColumn(ref writer, record => record.MessageId, string.Empty, (ref writer, value) => writer.Write(value));
        }

        if (producedCount > 0 || hasKeyHashes)
        {
            writer.Write(producedCount);
        }

        if (hasKeyHashes)
        {
            WriteColumn(ref writer, record => record.KeyHash, 0UL, (ref writer, value) => writer.Write(value));
        }

        if (hasExpiries)
        {
            // Never nil: replicas must agree that the batch had the column, also after its expiring records were removed.
            WriteColumn(ref writer, record => record.ExpiresAt, -1L, (ref writer, value) => writer.Write(value));
        }

        writer.Flush();
        var block = new byte[DeliveryBlock.LengthBytes + output.WrittenCount];
        BinaryPrimitives.WriteInt32LittleEndian(block, output.WrittenCount);
        output.WrittenSpan.CopyTo(block.AsSpan(DeliveryBlock.LengthBytes));
        return block;
    }

    private void Fill(int recordCount)
    {
        while (_records.Count < recordCount)
        {
            _records.Add(default);
        }
    }

    private void WriteColumn<T>(
        ref WireWriter writer, Func<DeliveryAttributes, T> valueOf, T none, ValueWriter<T> writeValue)
        where T : IEquatable<T>
    {
        var first = _records.Count > 0 ? valueOf(_records[0]) : valueOf(default);
        if (!_records.TrueForAll(record => valueOf(record).Equals(first)))
        {
            writer.WriteArrayHeader(_records.Count);
            foreach (var record in _records)
            {
                writeValue(ref writer, valueOf(record));
            }
        }
        else if (first.Equals(none))
        {
            writer.WriteNil();
        }
        else
        {
            writeValue(ref writer, first);
        }
    }
}
