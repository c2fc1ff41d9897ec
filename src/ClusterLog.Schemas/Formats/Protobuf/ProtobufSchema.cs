using System.Buffers;
using System.Text.Json;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>One .proto file with its imports. docs/protocols/schema-registry.md#protobuf describes the rules.</summary>
internal sealed class ProtobufSchema : ParsedSchema
{
    private readonly ProtoFile _file;
    private readonly TypeSet _types;
    private readonly byte[] _descriptor;

    private ProtobufSchema(LoadedFile loaded, TypeSet types, string text)
    {
        _file = loaded.File;
        _types = types;
        _descriptor = DescriptorCodec.WriteFile(loaded.Descriptor);
        Text = text;
        var normalized = new SchemaPrinter(loaded, types, normalize: true).Print();
        NormalizedText = normalized == text ? text : normalized;
    }

    public override string Text { get; }

    public override string NormalizedText { get; }

    /// <summary>Parses .proto text or a base64 <c>FileDescriptorProto</c>.</summary>
    /// <exception cref="SchemaException">The schema is invalid or exceeds a limit.</exception>
    public static ProtobufSchema Parse(string text, IReadOnlyList<ReferencedSchema> references)
    {
        if (references.Count > SchemaLimits.ReferencesMax)
        {
            throw new SchemaException($"The schema has more than {SchemaLimits.ReferencesMax} references.");
        }

        // Everything is derived from the printed text, so every broker gets the same result from the stored form.
        // This also applies the parser's checks to a descriptor.
        if (TryParsePrinted(text, references, out var printed) is { } schema)
        {
            return schema;
        }

        var (loaded, types, reprinted) = Load(printed, references);
        return new(loaded, types, reprinted);
    }

    public override string Format(string format) =>
        string.Equals(format, "serialized", StringComparison.OrdinalIgnoreCase)
            ? Convert.ToBase64String(_descriptor)
            : Text;

    public override IReadOnlyList<string> FindReadProblems(ParsedSchema writer) => writer is ProtobufSchema other
        ? new Compatibility(_types).FindProblems(_file, other._file)
        : ["The writer's schema is not a Protobuf schema."];

    public override string? FindRecordName(ReadOnlySpan<byte> payload)
    {
        var body = payload;
        if (MessageIndexes.Read(_file.Messages, ref body, out var type, out var alternative) is not null)
        {
            return null;
        }

        return alternative is not null && Open(ref payload, out var fitting) is null
            ? fitting!.FullName
            : type!.FullName;
    }

    public override string? Validate(ReadOnlySpan<byte> payload) => Open(ref payload, out _);

    public override void Decode(ReadOnlySpan<byte> payload, Utf8JsonWriter output)
    {
        if (Open(ref payload, out var type) is { } problem)
        {
            throw new SchemaException(problem);
        }

        new JsonDecoder(_types, output).WriteMessage(type!, payload.ToArray(), depth: 1);
    }

    public override void Encode(JsonElement value, string? messageName, IBufferWriter<byte> output)
    {
        var writer = new WireWriter();
        var type = MessageIndexes.Write(_file, messageName, writer);
        new JsonEncoder(_types, type, writer).Write(value);
        output.Write(writer.Written);
    }

    /// <summary>Returns null unless the text is in printed form. What it has loaded can then be collected.</summary>
    private static ProtobufSchema? TryParsePrinted(
        string text, IReadOnlyList<ReferencedSchema> references, out string printed)
    {
        (var loaded, var types, printed) = Load(text, references);
        return printed == text ? new(loaded, types, text) : null;
    }

    private static (LoadedFile, TypeSet, string) Load(string text, IReadOnlyList<ReferencedSchema> references)
    {
        var loader = new SchemaLoader();
        foreach (var reference in references)
        {
            loader.LoadReference(reference);
        }

        var loaded = loader.Load(name: "", text);
        return (loaded, loader.Types, new SchemaPrinter(loaded, loader.Types, normalize: false).Print());
    }

    /// <summary>Removes the message indexes and validates the rest. Returns null, or the problem.</summary>
    private string? Open(ref ReadOnlySpan<byte> payload, out MessageType? type)
    {
        if (MessageIndexes.Read(_file.Messages, ref payload, out type, out var alternative) is { } invalid)
        {
            return invalid;
        }

        var validator = new PayloadValidator(_types);
        var problem = validator.Validate(type!, payload, depth: 1);
        if (problem is not null && alternative is not null && validator.Validate(alternative, payload, 1) is null)
        {
            type = alternative;
            return null;
        }

        return problem;
    }
}
