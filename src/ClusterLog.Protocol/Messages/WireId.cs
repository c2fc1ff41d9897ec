using System.Buffers;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>A topic id on the wire: a bin of 16 bytes, in the order of its text form. <see cref="Guid.Empty"/> means none.</summary>
internal static class WireId
{
    private const int SizeBytes = 16;

    public static Guid Read(ref WireReader reader)
    {
        var value = reader.ReadBinary();
        if (value.Length != SizeBytes)
        {
            reader.Fail($"an id of {SizeBytes} bytes", $"{value.Length} bytes");
            return Guid.Empty;
        }

        Span<byte> bytes = stackalloc byte[SizeBytes];
        value.CopyTo(bytes);
        return new Guid(bytes, bigEndian: true);
    }

    public static void Write(ref WireWriter writer, Guid id)
    {
        Span<byte> bytes = stackalloc byte[SizeBytes];
        id.TryWriteBytes(bytes, bigEndian: true, out _);
        writer.WriteBinary(bytes);
    }
}
