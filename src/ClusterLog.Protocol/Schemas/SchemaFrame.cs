using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;

namespace ClusterLog.Protocol.Schemas;

/// <summary>
/// A key or value in Confluent's wire format. The schema identifier is at its start, or in a header:
/// <code>
/// 0, id (big-endian i32), Protobuf's message indexes
/// 1, GUID (16 bytes, big-endian), Protobuf's message indexes
/// </code>
/// For protocols that carry only text, a header may also have the id as a decimal number, or the GUID with hyphens.
/// </summary>
internal readonly ref struct SchemaFrame
{
    public const int PrefixBytes = 1 + sizeof(int);

    private const int GuidPrefixBytes = 1 + 16;

    /// <summary>Positive, or 0 if the frame has a <see cref="Guid"/>.</summary>
    public int Id { get; private init; }

    public Guid Guid { get; private init; }

    /// <summary>What follows the identifier in a header.</summary>
    private ReadOnlySpan<byte> Indexes { get; init; }

    private ReadOnlySpan<byte> Body { get; init; }

    /// <summary>False if the data names no schema. Does not allocate.</summary>
    /// <param name="header">The value of the schema id header; empty if there is none.</param>
    public static bool TryRead(ReadOnlySpan<byte> data, ReadOnlySpan<byte> header, out SchemaFrame frame)
    {
        if (header is [> 1, ..])
        {
            return TryReadText(data, header, out frame);
        }

        var source = header.IsEmpty ? data : header;
        var length = source switch
        {
            [0, ..] => PrefixBytes,
            [1, ..] => GuidPrefixBytes,
            _ => int.MaxValue,
        };
        if (source.Length < length)
        {
            frame = default;
            return false;
        }

        frame = new()
        {
            Id = length == PrefixBytes ? BinaryPrimitives.ReadInt32BigEndian(source[1..]) : 0,
            Guid = length == PrefixBytes ? Guid.Empty : new Guid(source[1..length], bigEndian: true),
            Indexes = header.IsEmpty ? default : header[length..],
            Body = header.IsEmpty ? data[length..] : data,
        };
        return frame.Id > 0 || length == GuidPrefixBytes;
    }

    public static void WritePrefix(IBufferWriter<byte> output, int id)
    {
        var prefix = output.GetSpan(PrefixBytes);
        prefix[0] = 0;
        BinaryPrimitives.WriteInt32BigEndian(prefix[1..], id);
        output.Advance(PrefixBytes);
    }

    /// <summary>The message indexes, if any, and the encoded value. Copies only if a header has indexes.</summary>
    public ReadOnlySpan<byte> GetPayload() => Indexes.IsEmpty ? Body : (byte[])[.. Indexes, .. Body];

    private static bool TryReadText(ReadOnlySpan<byte> data, ReadOnlySpan<byte> header, out SchemaFrame frame)
    {
        var isId = Utf8Parser.TryParse(header, out int id, out var read) && read == header.Length && id > 0;
        var isGuid = Utf8Parser.TryParse(header, out Guid guid, out read) && read == header.Length;
        frame = new() { Id = isId ? id : 0, Guid = isGuid ? guid : Guid.Empty, Body = data };
        return isId || isGuid;
    }
}
