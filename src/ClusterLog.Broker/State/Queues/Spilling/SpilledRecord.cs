using System.Buffers;
using System.Buffers.Binary;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Storage.Encryption;

namespace ClusterLog.Broker.State.Queues.Spilling;

/// <summary>One record in a <see cref="SpillFile"/>. It can be read and verified without its neighbours.</summary>
/// <remarks>
/// No other process reads these bytes, so they have no version. Little-endian:
/// <code>
/// u32  crc        of the rest, seeded with the record's offset, so that another record fails the check
/// u24  length     of the rest, which is encrypted if the data directory is
/// u8   flags      bits 0 to 4 are the priority; the others say which of the next three are present
/// u48  notBefore
/// 80   header     of its batch, see <see cref="ExcerptBuilder"/>
///      extras     MessagePack: routing key, message id, key hash, expiry time
///      record     as in its batch
/// </code>
/// </remarks>
/// <param name="Header">Empty if the file's index has it.</param>
/// <param name="Encoded">The record as in its batch.</param>
internal readonly record struct SpilledRecord(
    DeliveryAttributes Delivery, ReadOnlyMemory<byte> Header, ReadOnlyMemory<byte> Encoded)
{
    /// <summary>The most bytes that are stored beside the record itself.</summary>
    public const int OverheadBytesMax = 1 << 10;

    private const int CrcBytes = 4;
    private const int PrefixBytes = CrcBytes + 3;
    private const int TimeBytes = 6;
    private const int PriorityMask = 0b0001_1111;
    private const int HasTime = 1 << 5;
    private const int HasHeader = 1 << 6;
    private const int HasExtras = 1 << 7;

    private static ReadOnlySpan<byte> CipherContext => "spill"u8;

    /// <summary>Verifies a record, and decrypts it in place.</summary>
    /// <param name="stored">Begins with the record, and may go on behind it.</param>
    /// <exception cref="IOException">The bytes are not what was written for this offset.</exception>
    public static SpilledRecord Read(Memory<byte> stored, long offset, DataCipher? cipher)
    {
        var span = stored.Span;
        var length = span.Length < PrefixBytes ? 0 : (int)(BinaryPrimitives.ReadUInt32LittleEndian(span[3..]) >> 8);
        if (length == 0 || length > span.Length - PrefixBytes
            || BinaryPrimitives.ReadUInt32LittleEndian(span) != CrcOf(span[..(PrefixBytes + length)], offset))
        {
            throw new IOException($"Checksum mismatch in the copy of offset {offset}.");
        }

        var body = stored.Slice(PrefixBytes, length);
        if (cipher is null)
        {
            return Decode(body);
        }

        return cipher.TryDecrypt(body.Span, CipherContext)
            ? Decode(body[..^DataCipher.OverheadBytes])
            : throw new IOException($"The copy of offset {offset} fails authentication.");
    }

    /// <summary>Writes the record, and returns its length.</summary>
    /// <param name="target">Has room for <see cref="Encoded"/> and <see cref="OverheadBytesMax"/>.</param>
    /// <param name="scratch">Is overwritten.</param>
    public int Write(Span<byte> target, long offset, DataCipher? cipher, ArrayBufferWriter<byte> scratch)
    {
        var body = target[PrefixBytes..];
        var length = Encode(body, scratch);
        if (cipher is not null)
        {
            cipher.Encrypt(body[..length], body, CipherContext);
            length += DataCipher.OverheadBytes;
        }

        // The length's lowest byte of four is overwritten by the checksum.
        BinaryPrimitives.WriteInt32LittleEndian(target[3..], length << 8);
        BinaryPrimitives.WriteUInt32LittleEndian(target, CrcOf(target[..(PrefixBytes + length)], offset));
        return PrefixBytes + length;
    }

    private static uint CrcOf(ReadOnlySpan<byte> stored, long offset) =>
        Crc32C.Append(unchecked((uint)offset), stored[CrcBytes..]);

    private static SpilledRecord Decode(ReadOnlyMemory<byte> body)
    {
        var flags = body.Span[0];
        var delivery = new DeliveryAttributes((byte)(flags & PriorityMask), 0, string.Empty);
        var header = ReadOnlyMemory<byte>.Empty;
        body = body[1..];
        if ((flags & HasTime) != 0)
        {
            Span<byte> time = stackalloc byte[sizeof(long)];
            time.Clear();
            body.Span[..TimeBytes].CopyTo(time);
            delivery = delivery with { NotBefore = BinaryPrimitives.ReadInt64LittleEndian(time) };
            body = body[TimeBytes..];
        }

        if ((flags & HasHeader) != 0)
        {
            header = body[..ExcerptBuilder.HeaderBytes];
            body = body[ExcerptBuilder.HeaderBytes..];
        }

        if ((flags & HasExtras) != 0)
        {
            var reader = new WireReader(body);
            delivery = delivery with
            {
                RoutingKey = reader.ReadString(),
                MessageId = reader.ReadString(),
                KeyHash = reader.ReadUInt64(),
                ExpiresAt = reader.ReadInt64(),
            };
            body = body[(int)reader.Consumed..];
        }

        return new SpilledRecord(delivery, header, body);
    }

    private int Encode(Span<byte> body, ArrayBufferWriter<byte> scratch)
    {
        int flags = Delivery.Priority;
        var length = 1;
        if (Delivery.NotBefore != 0)
        {
            // Due times fit into 48 bits. The two bytes behind them are overwritten.
            flags |= HasTime;
            BinaryPrimitives.WriteInt64LittleEndian(body[length..], Delivery.NotBefore);
            length += TimeBytes;
        }

        if (!Header.IsEmpty)
        {
            flags |= HasHeader;
            Header.Span.CopyTo(body[length..]);
            length += Header.Length;
        }

        var extras = Delivery with { Priority = 0, NotBefore = 0 };
        if (!extras.IsNone)
        {
            flags |= HasExtras;
            scratch.ResetWrittenCount();
            var writer = new WireWriter(scratch);
            writer.Write(extras.RoutingKey);
            writer.Write(extras.MessageId);
            writer.Write(extras.KeyHash);
            writer.Write(extras.ExpiresAt);
            writer.Flush();
            scratch.WrittenSpan.CopyTo(body[length..]);
            length += scratch.WrittenCount;
        }

        body[0] = (byte)flags;
        Encoded.Span.CopyTo(body[length..]);
        return length + Encoded.Length;
    }
}
