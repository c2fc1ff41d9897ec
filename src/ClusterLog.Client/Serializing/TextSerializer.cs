using System.Buffers;
using System.Text;

namespace ClusterLog.Client.Serializing;

/// <summary>Text as UTF-8, without a mark at its beginning.</summary>
internal sealed class TextSerializer(Encoding encoding) : ISerializer<string>
{
    /// <summary>Throws for half of a surrogate pair, instead of writing U+FFFD.</summary>
    public static Encoding Strict { get; } = new UTF8Encoding(false, throwOnInvalidBytes: true);

    public void Serialize(string value, IBufferWriter<byte> output) => encoding.GetBytes(value, output);

    public string Deserialize(ReadOnlyMemory<byte> bytes) => Encoding.UTF8.GetString(bytes.Span);
}
