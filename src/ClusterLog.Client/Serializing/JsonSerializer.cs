using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace ClusterLog.Client.Serializing;

/// <summary>JSON by System.Text.Json.</summary>
internal sealed class JsonSerializer<T> : ISerializer<T>
{
    private readonly JsonTypeInfo _type;
    private readonly JsonWriterOptions _options;
    private Utf8JsonWriter? _idle;

    /// <param name="type">The contract of T, or that of a base or derived type which all values have.</param>
    public JsonSerializer(JsonTypeInfo type, JavaScriptEncoder? encoder = null)
    {
        _type = type;
        _options = new() { Encoder = type.Options.Encoder ?? encoder, Indented = type.Options.WriteIndented };
    }

    public void Serialize(T value, IBufferWriter<byte> output)
    {
        // One thread finds the writer of the last call, others make their own; so does a converter that serializes itself.
        var writer = Interlocked.Exchange(ref _idle, null);
        if (writer is null)
        {
            writer = new Utf8JsonWriter(output, _options);
        }
        else
        {
            writer.Reset(output);
        }

        if (_type is JsonTypeInfo<T> own)
        {
            JsonSerializer.Serialize(writer, value, own);
        }
        else
        {
            JsonSerializer.Serialize(writer, value, _type);
        }

        writer.Flush();
        _idle = writer;
    }

    // The literal null is a value like others: a record may well hold it.
    public T Deserialize(ReadOnlyMemory<byte> bytes)
    {
        var json = JsonContracts.WithoutMark(bytes.Span);
        return _type is JsonTypeInfo<T> own
            ? JsonSerializer.Deserialize(json, own)!
            : (T)JsonSerializer.Deserialize(json, _type)!;
    }
}
