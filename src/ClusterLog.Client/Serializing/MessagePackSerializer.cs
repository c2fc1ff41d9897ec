using System.Buffers;
using MessagePack;

namespace ClusterLog.Client.Serializing;

/// <summary>Serializes with MessagePack for C#, treating records as untrusted data.</summary>
internal sealed class MessagePackSerializer<T>(MessagePackSerializerOptions options) : ISerializer<T>
{
    private readonly MessagePackSerializerOptions _options =
        options.Security == MessagePackSecurity.TrustedData ? options.WithSecurity(MessagePackSecurity.UntrustedData) : options;

    public void Serialize(T value, IBufferWriter<byte> output) => MessagePackSerializer.Serialize(output, value, _options);

    public T Deserialize(ReadOnlyMemory<byte> bytes)
    {
        EnsureSingleValue(bytes);
        return MessagePackSerializer.Deserialize<T>(bytes, _options);
    }

    // The library ignores trailing bytes, so it would read the text "42" as the integer 52. It also allocates each nested
    // collection at its declared size before it finds that the elements are missing.
    private static void EnsureSingleValue(ReadOnlyMemory<byte> bytes)
    {
        var reader = new MessagePackReader(bytes);
        try
        {
            reader.Skip();
        }
        catch (Exception exception) when (exception is EndOfStreamException or ArgumentOutOfRangeException or OverflowException)
        {
            throw new MessagePackSerializationException($"The {bytes.Length} bytes are not a complete MessagePack value.", exception);
        }

        if (!reader.End)
        {
            throw new MessagePackSerializationException($"Expected one MessagePack value, found {bytes.Length - reader.Consumed} more bytes.");
        }
    }
}
