using System.Buffers.Binary;
using ClusterLog.Client;

namespace ClusterLog.Chaos.Workloads;

/// <summary>A record's bytes, which follow from its number: whoever reads them sees whether they are still the same.</summary>
internal static class Payload
{
    /// <summary>Of every record.</summary>
    public const int Bytes = 128;

    /// <summary>What stands for a record that is not what was sent. Nobody sends it, so checkers take it for what it is.</summary>
    public const long Damaged = -1;

    private const long Mixer = unchecked((long)0x9E3779B97F4A7C15);

    public static void Write(Span<byte> payload, long number)
    {
        for (var at = 0; at < Bytes; at += sizeof(long))
        {
            BinaryPrimitives.WriteInt64LittleEndian(payload[at..], at == 0 ? number : Word(number, at));
        }
    }

    public static byte[] KeyOf(long number) => BitConverter.GetBytes(number);

    /// <summary>A record whose key and value both follow from its number.</summary>
    public static ProducerRecord KeyedRecord(string topic, long number)
    {
        var payload = new byte[Bytes];
        Write(payload, number);
        return new ProducerRecord(topic, payload) { Key = KeyOf(number) };
    }

    public static long Read(ConsumedRecord record) => Read(record.Value.GetValueOrDefault().Span);

    public static long Read(ReadOnlySpan<byte> payload)
    {
        if (payload.Length != Bytes)
        {
            return Damaged;
        }

        var number = BinaryPrimitives.ReadInt64LittleEndian(payload);
        for (var at = sizeof(long); at < Bytes; at += sizeof(long))
        {
            if (BinaryPrimitives.ReadInt64LittleEndian(payload[at..]) != Word(number, at))
            {
                return Damaged;
            }
        }

        return number;
    }

    // Some words of a record are alike, so that it can be compressed.
    private static long Word(long number, int at) => unchecked((number + (at & 24)) * Mixer);
}
