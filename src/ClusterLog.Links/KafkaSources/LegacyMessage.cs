using System.IO.Hashing;
using ClusterLog.Kafka.Records;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;

namespace ClusterLog.Links.KafkaSources;

/// <summary>A message of format 0 or 1. Brokers still serve those that were written before Kafka 0.11.</summary>
/// <remarks>
/// <code>
/// offset, length of the rest, CRC-32 of the rest, magic, attributes, timestamp (format 1 only), key, value
/// </code>
/// The value of a compressed message holds further messages, and its offset is that of the last of them.
/// </remarks>
internal readonly record struct LegacyMessage(
    long Offset, int Magic, int Attributes, long Timestamp, ReadOnlyMemory<byte>? Key, ReadOnlyMemory<byte>? Value)
{
    private const long NoTimestamp = -1;

    public CompressionType Compression => (CompressionType)(Attributes & WireBatch.CodecBits);

    public bool HasAppendTime => Magic == 1 && (Attributes & WireBatch.AppendTimeBit) != 0;

    /// <exception cref="InvalidDataException">It is malformed or corrupt.</exception>
    public static LegacyMessage Read(ReadOnlyMemory<byte> entry)
    {
        var reader = new KafkaReader(entry);
        var (offset, _, crc) = (reader.ReadInt64(), reader.ReadInt32(), (uint)reader.ReadInt32());
        if (crc != Crc32.HashToUInt32(reader.Rest.Span))
        {
            throw new InvalidDataException("its CRC does not match its contents");
        }

        var (magic, attributes) = (reader.ReadInt8(), reader.ReadInt8());
        var timestamp = magic == 0 ? NoTimestamp : reader.ReadInt64();
        var message = new LegacyMessage(offset, magic, attributes, timestamp, reader.ReadBytes(), reader.ReadBytes());
        return magic is 0 or 1 && offset is >= 0 and < long.MaxValue && reader.Remaining == 0
            ? message
            : throw new InvalidDataException($"a message of format {magic} is malformed");
    }

    /// <summary>The messages in the decompressed value, with their offsets and timestamps in the log.</summary>
    public IEnumerable<LegacyMessage> Unwrap(ReadOnlyMemory<byte> plain)
    {
        var (outer, last) = (this, Split(plain).Select(static inner => inner.Offset).DefaultIfEmpty(-1).Max());

        // Format 1 has relative offsets inside.
        var shift = Magic == 0 ? 0 : Offset - last;
        if (last < 0 || shift < 0)
        {
            throw new InvalidDataException($"a compressed message at offset {Offset} ends at offset {last}");
        }

        return Split(plain).Select(inner => inner with
        {
            Offset = inner.Offset + shift,
            Timestamp = outer.HasAppendTime ? outer.Timestamp : inner.Timestamp,
        });
    }

    private static IEnumerable<LegacyMessage> Split(ReadOnlyMemory<byte> plain)
    {
        while (!plain.IsEmpty)
        {
            yield return WireBatch.TryTake(ref plain, out var entry)
                && Read(entry) is { Compression: CompressionType.None } inner
                    ? inner
                    : throw new InvalidDataException("a compressed message holds an incomplete or compressed one");
        }
    }
}
