using System.Buffers;
using System.Text.Json;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Schemas.Formats.Json.Model;

namespace ClusterLog.Schemas.Formats.Json.Validation;

/// <summary>A payload's JSON. It owns a pooled copy of the bytes, because a document cannot refer to a span.</summary>
internal readonly struct ParsedPayload : IDisposable
{
    private readonly byte[] _buffer;
    private readonly JsonDocument _document;

    /// <param name="allowDuplicateKeys">Parsers disagree on which duplicate counts, so validation refuses them.</param>
    /// <exception cref="SchemaException">The payload is not JSON, or is nested too deeply.</exception>
    public ParsedPayload(ReadOnlySpan<byte> payload, bool allowDuplicateKeys)
    {
        _buffer = ArrayPool<byte>.Shared.Rent(payload.Length);
        payload.CopyTo(_buffer);
        var options = new JsonDocumentOptions
        {
            MaxDepth = SchemaLimits.PayloadDepthMax,
            AllowDuplicateProperties = allowDuplicateKeys,
        };

        // If this throws, the buffer is left to the garbage collector.
        _document = JsonText.Parse(_buffer.AsMemory(0, payload.Length), options, "The payload");
    }

    public JsonElement Root => _document.RootElement;

    public void Dispose()
    {
        _document.Dispose();
        ArrayPool<byte>.Shared.Return(_buffer);
    }
}
