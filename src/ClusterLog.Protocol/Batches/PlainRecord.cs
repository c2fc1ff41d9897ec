using System.Buffers.Binary;
using ClusterLog.MessagePack;

namespace ClusterLog.Protocol.Batches;

/// <summary>
/// The form that most records have: four fields, no headers, key and value below 64 KiB. Where such a one ends is found in a fraction of the
/// time that it takes to read it.
/// </summary>
internal static class PlainRecord
{
    private const byte FourFields = MessagePackCode.FixArray | 4;

    /// <summary>The bytes of the first of these records; 0 where it has another form, or is not whole.</summary>
    public static int SizeOf(ReadOnlySpan<byte> records)
    {
        var keyAt = records switch
        {
            [FourFields, <= MessagePackCode.PositiveFixIntMax, ..] => 2,
            [FourFields, MessagePackCode.UInt8, ..] => 3,
            [FourFields, MessagePackCode.UInt16, ..] => 4,
            _ => records.Length,
        };
        var headersAt = EndOfBytes(records, EndOfBytes(records, keyAt));
        return headersAt < records.Length && records[headersAt] == MessagePackCode.Nil ? headersAt + 1 : 0;
    }

    /// <summary>Where a key or a value ends; at the end of all or beyond where there is none.</summary>
    private static int EndOfBytes(ReadOnlySpan<byte> records, int at) => records[Math.Min(at, records.Length)..] switch
    {
        [MessagePackCode.Nil, ..] => at + 1,
        [MessagePackCode.Binary8, var length, ..] => at + 2 + length,
        [MessagePackCode.Binary16, _, _, ..] => at + 3 + BinaryPrimitives.ReadUInt16BigEndian(records[(at + 1)..]),
        _ => records.Length,
    };
}
