using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Schemas.Formats.Json.Compatibility;
using ClusterLog.Schemas.Formats.Json.Model;
using ClusterLog.Schemas.Formats.Json.Parsing;
using ClusterLog.Schemas.Formats.Json.Validation;

namespace ClusterLog.Schemas.Formats.Json;

/// <summary>A JSON Schema of draft 4, 6, 7, 2019-09 or 2020-12. Its payloads are UTF-8 JSON.</summary>
internal sealed class JsonSchemaDocument : ParsedSchema
{
    private readonly JsonElement _source;
    private readonly SchemaNode _root;
    private readonly string? _title;
    private string? _normalizedText;

    private JsonSchemaDocument(JsonElement source, SchemaNode root)
    {
        _source = source;
        _root = root;
        _title = source.ValueKind == JsonValueKind.Object
            && source.TryGetProperty("title", out var title) && title.ValueKind == JsonValueKind.String
                ? title.GetString()
                : null;
        Text = Encoding.UTF8.GetString(JsonText.Compact(JsonMarshal.GetRawUtf8Value(source)));
    }

    public override string Text { get; }

    public override string NormalizedText => _normalizedText ??= JsonText.SortKeys(_source);

    /// <exception cref="SchemaException">The schema is invalid or exceeds a limit.</exception>
    public static JsonSchemaDocument Parse(string text, IReadOnlyList<ReferencedSchema> references)
    {
        var bytes = references.Sum(reference => (long)Encoding.UTF8.GetByteCount(reference.Text));
        if (bytes + Encoding.UTF8.GetByteCount(text) > SchemaLimits.ResolvedBytesMax)
        {
            throw new SchemaException(
                $"The schema and its references are larger than {SchemaLimits.ResolvedBytesMax} bytes.");
        }

        var source = JsonText.ParseSchema(text, "The schema");
        var root = SchemaGraphBuilder.Build(new ReferenceResolver(source, references), out var patternProblem);
        return new(source, root) { RegistrationProblem = patternProblem };
    }

    public override IReadOnlyList<string> FindReadProblems(ParsedSchema writer) => writer is JsonSchemaDocument other
        ? CompatibilityCheck.Run(other._root, _root)
        : ["The writer's schema is not a JSON Schema."];

    public override string? FindRecordName(ReadOnlySpan<byte> payload) => _title;

    public override string? Validate(ReadOnlySpan<byte> payload)
    {
        try
        {
            using var parsed = new ParsedPayload(payload, allowDuplicateKeys: false);
            var budget = WorkBudget.ForPayload(payload.Length);
            return new PayloadEvaluation(_root, budget).Explain(parsed.Root);
        }
        catch (SchemaException exception)
        {
            return exception.Message;
        }
    }

    public override void Decode(ReadOnlySpan<byte> payload, Utf8JsonWriter output)
    {
        if (payload.Length > SchemaLimits.DecodedBytesMax)
        {
            throw new SchemaException($"The payload is larger than {SchemaLimits.DecodedBytesMax} bytes.");
        }

        using var parsed = new ParsedPayload(payload, allowDuplicateKeys: true);
        parsed.Root.WriteTo(output);
    }

    public override void Encode(JsonElement value, string? messageName, IBufferWriter<byte> output)
    {
        var payload = value.ValueKind == JsonValueKind.Undefined
            ? []
            : JsonText.Compact(JsonMarshal.GetRawUtf8Value(value));
        if (Validate(payload) is { } reason)
        {
            throw new SchemaException(reason);
        }

        output.Write(payload);
    }
}
