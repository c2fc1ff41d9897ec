using System.Buffers.Binary;

namespace ClusterLog.Chaos.Network;

/// <summary>
/// Who dials a broker's peer listener, by the first frame, which a Hello and a Join begin alike:
/// <c>u32 length, [type, protocolVersion, clusterName, founderIds or proof, brokerId, ...]</c>.
/// </summary>
internal static class Caller
{
    /// <summary>The most bytes of a first frame that a broker takes.</summary>
    public const int FrameBytesMax = 64 * 1024;

    private const int FieldsBefore = 4;

    /// <summary>Whether a stream begins with a TLS handshake record.</summary>
    public static bool IsTls(ReadOnlySpan<byte> first) => first is [0x16, 3, > 0, ..];

    /// <summary>The id of the broker that dials; null while more bytes are needed.</summary>
    /// <exception cref="InvalidDataException">This is not how brokers begin.</exception>
    public static int? Read(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < sizeof(uint) + 1 || bytes.Length - sizeof(uint) < BinaryPrimitives.ReadUInt32LittleEndian(bytes))
        {
            return null;
        }

        var fields = bytes[sizeof(uint)..];
        if ((fields[0] & 0xf0) != 0x90 || (fields[0] & 0x0f) <= FieldsBefore)
        {
            throw new InvalidDataException($"Expected an array of a few fields, found the code {fields[0]:x2}.");
        }

        fields = fields[1..];
        for (var i = 0; i < FieldsBefore; i++)
        {
            fields = fields[BytesOf(fields)..];
        }

        return fields[0] switch
        {
            < 0x80 => fields[0],
            0xcc => fields[1],
            0xcd => BinaryPrimitives.ReadUInt16BigEndian(fields[1..]),
            var code => throw new InvalidDataException($"Expected a broker's id, found the code {code:x2}."),
        };
    }

    // MessagePack: small numbers, short texts and bytes are all that stands before the id.
    private static int BytesOf(ReadOnlySpan<byte> value) => value[0] switch
    {
        < 0x80 => 1,
        >= 0xa0 and < 0xc0 => 1 + (value[0] & 0x1f),
        0xcc => 2,
        0xcd => 3,
        0xce => 5,
        0xc4 or 0xd9 => 2 + value[1],
        0xc5 or 0xda => 3 + BinaryPrimitives.ReadUInt16BigEndian(value[1..]),
        var code => throw new InvalidDataException($"Expected a number, text or bytes, found the code {code:x2}."),
    };
}
