using System.Buffers;
using System.Text;
using System.Text.Json;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Schemas.Formats.Avro;

/// <summary>An Avro schema. docs/protocols/schema-registry.md#avro describes its rules.</summary>
internal sealed class AvroSchema : ParsedSchema
{
    private readonly AvroType _root;
    private readonly AvroName[] _referenced;
    private string? _normalizedText;

    private AvroSchema(AvroType root, AvroName[] referenced)
    {
        _root = root;
        _referenced = referenced;
        Text = AvroSchemaPrinter.Print(root, referenced, sorted: false);
    }

    public override string Text { get; }

    public override string NormalizedText =>
        _normalizedText ??= AvroSchemaPrinter.Print(_root, _referenced, sorted: true);

    /// <summary>Confluent's serializers write the value of a top-level <c>bytes</c> schema without a length.</summary>
    private bool IsRawBytes => _root.Kind == AvroKind.Bytes;

    /// <exception cref="SchemaException">The schema or a reference is invalid, or exceeds a limit.</exception>
    public static AvroSchema Parse(string text, IReadOnlyList<ReferencedSchema> references)
    {
        var bytes = CheckSize(text) + references.Sum(reference => CheckSize(reference.Text));
        if (references.Count > SchemaLimits.ReferencesMax || bytes > SchemaLimits.ResolvedBytesMax)
        {
            throw new SchemaException(
                $"A schema may have at most {SchemaLimits.ReferencesMax} references, "
                + $"and {SchemaLimits.ResolvedBytesMax} bytes together with them.");
        }

        try
        {
            var reader = new AvroSchemaReader();
            foreach (var reference in references)
            {
                ReadReference(reader, reference);
            }

            AvroName[] referenced = [.. reader.Names];
            var schema = new AvroSchema(reader.Read(text), referenced);
            CheckSize(schema.Text);
            return schema;
        }
        catch (Exception error) when (error is InvalidOperationException or ArgumentException)
        {
            // System.Text.Json reports an unpaired surrogate this way, and only when the string is read.
            throw new SchemaException("The schema contains a string that is not valid Unicode.", error);
        }
    }

    /// <exception cref="SchemaException">With its references inlined, the schema is nested too deeply.</exception>
    public override string Format(string format) =>
        _referenced.Length > 0 && format.Equals("resolved", StringComparison.OrdinalIgnoreCase)
            ? AvroSchemaPrinter.Print(_root, [], sorted: false)
            : Text;

    public override IReadOnlyList<string> FindReadProblems(ParsedSchema writer) =>
        writer is AvroSchema avro
            ? AvroResolution.FindProblems(_root, avro._root)
            : ["The writer's schema is not an Avro schema."];

    public override string? FindRecordName(ReadOnlySpan<byte> payload) => _root.Name is null ? null : _root.Label;

    public override string? Validate(ReadOnlySpan<byte> payload) =>
        IsRawBytes ? null : AvroValidator.Validate(_root, payload)?.ToString();

    public override void Decode(ReadOnlySpan<byte> payload, Utf8JsonWriter output)
    {
        if (Validate(payload) is { } problem)
        {
            throw new SchemaException(problem);
        }

        var decoder = new AvroDecoder(output);
        if (IsRawBytes)
        {
            decoder.WriteBytes(_root, payload);
        }
        else
        {
            var input = new AvroInput(payload);
            decoder.Write(_root, ref input);
        }

        decoder.CheckSize(0);
    }

    public override void Encode(JsonElement value, string? messageName, IBufferWriter<byte> output)
    {
        var payload = AvroEncoder.Encode(_root, value);
        if (IsRawBytes)
        {
            new AvroInput(payload).TryReadBytes(out payload);
        }
        else if (Validate(payload) is { } problem)
        {
            // The encoder does not know the validator's limit on the number of values.
            throw new SchemaException(problem);
        }

        output.Write(payload);
    }

    private static void ReadReference(AvroSchemaReader reader, ReferencedSchema reference)
    {
        try
        {
            reader.Read(reference.Text);
        }
        catch (SchemaException error)
        {
            throw new SchemaException($"In the reference {AvroProblem.Quote(reference.Name)}: {error.Message}", error);
        }
    }

    private static long CheckSize(string text)
    {
        var bytes = Encoding.UTF8.GetByteCount(text);
        return bytes <= SchemaLimits.SchemaBytesMax
            ? bytes
            : throw new SchemaException($"The schema has {bytes} bytes; the limit is {SchemaLimits.SchemaBytesMax}.");
    }
}
