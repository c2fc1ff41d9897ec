using System.Buffers;
using System.Buffers.Binary;
using System.Text;

namespace ClusterLog.Aws.Wire;

/// <summary>Frames the messages of AWS's event stream encoding.</summary>
/// <remarks>
/// <code>
/// total length (4) | headers length (4) | CRC-32 of those (4) | headers | payload | CRC-32 of all before (4)
/// header: name length (1) | name | type 7, a string (1) | value length (2) | value
/// </code>
/// Numbers are big-endian.
/// </remarks>
internal static class EventStream
{
    public const string ContentType = "application/vnd.amazon.eventstream";

    private const int PreludeBytes = 12;
    private const byte StringType = 7;

    private static readonly uint[] CrcTable =
    [
        .. Enumerable.Range(0, 256).Select(static value => Enumerable.Range(0, 8)
            .Aggregate((uint)value, static (crc, _) => (crc >> 1) ^ ((crc & 1) * 0xEDB88320))),
    ];

    /// <param name="kind"><c>event</c> or <c>exception</c>.</param>
    /// <param name="name">The type of the event or exception.</param>
    /// <param name="message">Of an exception. boto3 reads an unmodeled one only from the error headers.</param>
    public static byte[] Frame(
        string kind, string name, string contentType, ReadOnlySpan<byte> payload, string? message = null)
    {
        var headers = new ArrayBufferWriter<byte>();
        WriteHeader(headers, ":message-type", kind);
        WriteHeader(headers, $":{kind}-type", name);
        WriteHeader(headers, ":content-type", contentType);
        if (message is not null)
        {
            WriteHeader(headers, ":error-code", name);
            WriteHeader(headers, ":error-message", message);
        }

        var frame = new byte[PreludeBytes + headers.WrittenCount + payload.Length + sizeof(uint)];
        BinaryPrimitives.WriteInt32BigEndian(frame, frame.Length);
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(4), headers.WrittenCount);
        BinaryPrimitives.WriteUInt32BigEndian(frame.AsSpan(8), Crc32(frame.AsSpan(0, 8)));
        headers.WrittenSpan.CopyTo(frame.AsSpan(PreludeBytes));
        payload.CopyTo(frame.AsSpan(PreludeBytes + headers.WrittenCount));
        BinaryPrimitives.WriteUInt32BigEndian(frame.AsSpan(^4), Crc32(frame.AsSpan(..^4)));
        return frame;
    }

    /// <summary>The checksum of gzip, which is not the CRC-32C of record batches.</summary>
    public static uint Crc32(ReadOnlySpan<byte> bytes)
    {
        var crc = uint.MaxValue;
        foreach (var value in bytes)
        {
            crc = CrcTable[(byte)(crc ^ value)] ^ (crc >> 8);
        }

        return ~crc;
    }

    // Names are short ASCII constants. A value is cut to 255 bytes of ASCII.
    private static void WriteHeader(ArrayBufferWriter<byte> headers, string name, string value)
    {
        headers.Write([(byte)name.Length]);
        Encoding.ASCII.GetBytes(name, headers);
        var bytes = Encoding.ASCII.GetBytes(value, 0, Math.Min(value.Length, byte.MaxValue));
        headers.Write<byte>([StringType, 0, (byte)bytes.Length, .. bytes]);
    }
}
