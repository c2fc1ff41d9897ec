using ClusterLog.Protocol.Schemas;
using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Type;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>Applies the language guide's rules for updating messages to a reader's and a writer's schema.</summary>
/// <remarks>Messages match by full name and fields by number. Imported messages count where they are used.</remarks>
internal sealed class Compatibility(TypeSet readerTypes)
{
    private readonly List<string> _problems = [];
    private readonly HashSet<(MessageType, MessageType)> _seen = [];
    private readonly Queue<(MessageType Reader, MessageType Writer, string Name)> _pending = [];

    public IReadOnlyList<string> FindProblems(ProtoFile reader, ProtoFile writer)
    {
        if (reader.Package != writer.Package)
        {
            return [$"The reader's package is \"{reader.Package}\", but the writer's is \"{writer.Package}\"."];
        }

        foreach (var written in writer.Definitions.Values.OfType<MessageType>().Where(type => !type.IsMapEntry))
        {
            if (readerTypes.Find<MessageType>(written.FullName) is { } read)
            {
                Enqueue(read, written, read.FullName);
            }
            else
            {
                Report($"The reader has no message {written.FullName}.");
            }
        }

        var compared = 0;
        while (_problems.Count < SchemaLimits.ProblemsMax && _pending.TryDequeue(out var next))
        {
            compared += next.Reader.Fields.Count + next.Writer.Fields.Count;
            if (compared > ProtobufLimits.ComparedFieldsMax)
            {
                return [$"The schemas are too complex to compare in {ProtobufLimits.ComparedFieldsMax} steps."];
            }

            CompareFields(next.Reader, next.Writer, next.Name);
            CompareOneofs(next.Reader, next.Writer, next.Name);
        }

        return _problems;
    }

    /// <summary>Types with the same result can read each other's values.</summary>
    private static FieldType Family(FieldType type) => type switch
    {
        FieldType.TypeUint32 or FieldType.TypeInt64 or FieldType.TypeUint64 => FieldType.TypeInt32,
        FieldType.TypeBool or FieldType.TypeEnum => FieldType.TypeInt32,
        FieldType.TypeSint64 => FieldType.TypeSint32,
        FieldType.TypeSfixed32 => FieldType.TypeFixed32,
        FieldType.TypeSfixed64 => FieldType.TypeFixed64,
        FieldType.TypeBytes => FieldType.TypeString,
        _ => type,
    };

    private static string Describe(Field field) => field switch
    {
        { IsMap: true } => $"map<{field.Message![1].TypeName}, {field.Message[2].TypeName}>",
        { Type: FieldType.TypeGroup } => $"group {field.TypeName}",
        _ => field.TypeName,
    };

    private static string Subject(string message, Field field) => $"The field {message}.{field.Name} ({field.Number})";

    private void Enqueue(MessageType reader, MessageType writer, string name)
    {
        if (reader != writer && _seen.Add((reader, writer)))
        {
            _pending.Enqueue((reader, writer, name));
        }
    }

    private void CompareFields(MessageType reader, MessageType writer, string name)
    {
        foreach (var field in reader.Required.Where(field => writer.Find(field.Number)?.IsRequired != true))
        {
            Report($"{Subject(name, field)} is required by the reader, but not by the writer.");
        }

        foreach (var written in writer.Fields)
        {
            if (readerTypes.FindField(reader, written.Number) is { } read)
            {
                CompareTypes(read, written, name);
            }
            else if (written.IsRequired)
            {
                Report($"{Subject(name, written)} is required by the writer, but the reader does not have it.");
            }
        }
    }

    private void CompareTypes(Field read, Field written, string name)
    {
        // A map entry is named after its field, and a map is compatible with a list of matching messages.
        var hasMap = read.IsMap || written.IsMap;

        // As in Confluent's registry, a field's message may move to another package.
        var hasSameName = read.Message?.FullName == written.Message?.FullName
            || read.Message?.LocalName == written.Message?.LocalName;
        if (Family(read.Type) != Family(written.Type)
            || (!hasMap && !hasSameName))
        {
            Report($"{Subject(name, read)} is read as {Describe(read)}, but written as {Describe(written)}.");
        }
        else if (written is { IsRepeated: true, IsNumeric: true } && !read.IsRepeated)
        {
            Report($"{Subject(name, read)} is a single number for the reader, but repeated for the writer.");
        }
        else if (read.Message is { } message)
        {
            Enqueue(message, written.Message!, read.IsMap ? $"{name}.{read.Name}" : message.FullName);
        }
    }

    private void CompareOneofs(MessageType reader, MessageType writer, string name)
    {
        var readerOneofs = reader.Fields.Where(field => field.Oneof is not null).ToLookup(field => field.Oneof);
        var keptOneofs = new HashSet<string?>();
        foreach (var oneof in readerOneofs)
        {
            // The reader keeps only one member, so the writer must never set two.
            var sources = oneof
                .Select(field => writer.Find(field.Number))
                .OfType<Field>()
                .DistinctBy(field => field.Oneof ?? (object)field)
                .ToList();
            keptOneofs.UnionWith(sources.Select(field => field.Oneof).Append(oneof.Key));
            if (sources is [var first, var second, ..])
            {
                Report($"The reader's oneof {name}.{oneof.Key} has {first.Name} and {second.Name}, "
                    + "which the writer can set together.");
            }
        }

        // The reader could not tell a removed member from a oneof that is not set.
        foreach (var field in writer.Fields.Where(field => field.Oneof is not null && keptOneofs.Contains(field.Oneof)))
        {
            if (reader.Find(field.Number) is null)
            {
                Report($"{Subject(name, field)} is in the writer's oneof {field.Oneof}, but not in the reader's.");
            }
        }
    }

    private void Report(string problem)
    {
        if (_problems.Count < SchemaLimits.ProblemsMax)
        {
            _problems.Add(problem);
        }
    }
}
