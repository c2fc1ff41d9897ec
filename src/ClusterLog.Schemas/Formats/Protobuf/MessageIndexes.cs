using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Type;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>Selects the message of a payload: a count and one index per level, as zigzag varints.</summary>
/// <remarks>
/// The .NET, Python and Go serializers count map entries among a message's nested messages, as descriptors do. The
/// JavaScript serializer does not.
/// </remarks>
internal static class MessageIndexes
{
    /// <summary>Returns null if the indexes select a message in at least one way of counting, or the reason.</summary>
    /// <param name="alternative">Another message that the indexes select if map entries are not counted.</param>
    public static string? Read(
        List<MessageType> messages,
        ref ReadOnlySpan<byte> payload,
        out MessageType? type,
        out MessageType? alternative)
    {
        const string Invalid = "The payload does not start with valid Protobuf message indexes.";
        type = alternative = null;
        var reader = new WireReader(payload);
        if (ReadIndex(ref reader) is not (>= 0 and <= ProtobufLimits.NamePartsMax and var count))
        {
            return Invalid;
        }

        // A count of zero is short for the first message.
        for (var level = 0; level < Math.Max(count, 1); level++)
        {
            var index = count == 0 ? 0 : ReadIndex(ref reader);
            if (index < 0)
            {
                return Invalid;
            }

            var siblings = level == 0 ? messages : type?.Nested;
            type = index < siblings?.Count && !siblings[index].IsMapEntry ? siblings[index] : null;
            alternative = level == 0 ? type : FindWithoutEntries(alternative, index);
            if (type is null && alternative is null)
            {
                return $"The payload's message index {index} at level {level + 1} is not in the schema.";
            }
        }

        payload = payload[reader.Position..];
        type ??= alternative;
        alternative = alternative == type ? null : alternative;
        return null;
    }

    /// <summary>Writes the indexes of a message with a full name, or one relative to the package.</summary>
    public static MessageType Write(ProtoFile file, string? name, WireWriter output)
    {
        var first = file.Messages.FirstOrDefault() ?? throw new SchemaException("The schema has no messages.");
        var type = name is null ? first : Find(file, name);
        if (type == first)
        {
            output.WriteVarint(0);
            return type;
        }

        var indexes = new List<int>();
        var siblings = file.Messages;
        for (MessageType? outer = null; outer != type; siblings = outer.Nested)
        {
            indexes.Add(siblings.FindIndex(
                one => one == type || type.FullName.StartsWith(one.FullName + ".", StringComparison.Ordinal)));
            outer = siblings[indexes[^1]];
        }

        foreach (var value in indexes.Prepend(indexes.Count))
        {
            output.WriteVarint((ulong)value << 1);
        }

        return type;
    }

    private static MessageType Find(ProtoFile file, string name)
    {
        var definition = file.Definitions.GetValueOrDefault(name.TrimStart('.'))
            ?? file.Definitions.GetValueOrDefault(Names.Qualify(file.Package, name));
        if (definition is MessageType { IsMapEntry: false } type)
        {
            return type;
        }

        var known = string.Join(", ", file.Messages.Take(10).Select(message => message.FullName));
        throw new SchemaException($"The schema has no message {Names.Show(name)}. Its messages include {known}.");
    }

    private static int ReadIndex(ref WireReader reader) =>
        reader.ReadVarint(out var bits) is null && bits <= uint.MaxValue
            ? (int)Scalars.ToInteger(FieldType.TypeSint32, bits)
            : -1;

    private static MessageType? FindWithoutEntries(MessageType? parent, int index)
    {
        for (var i = 0; i < parent?.Nested.Count; i++)
        {
            if (!parent.Nested[i].IsMapEntry && index-- == 0)
            {
                return parent.Nested[i];
            }
        }

        return null;
    }
}
