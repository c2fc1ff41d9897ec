using System.Buffers.Text;
using ClusterLog.Protocol.Schemas;
using Google.Protobuf.Reflection;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>Converts descriptors and their options to and from the binary format.</summary>
internal static class DescriptorCodec
{
    /// <summary>Returns null if the text is not base64.</summary>
    public static FileDescriptorProto? TryRead(string text)
    {
        if (TryDecode(text) is not { } bytes)
        {
            return null;
        }

        var file = new FileDescriptorProto();
        if (EstimateTextBytes(TypeOf(file), bytes) > SchemaLimits.SchemaBytesMax)
        {
            throw SchemaBudget.TooLarge();
        }

        Merge(bytes, file);
        return file;
    }

    /// <summary>About how many tokens a descriptor has as text. Returns null if the text is not base64.</summary>
    public static int? EstimateTokens(string text) =>
        TryDecode(text) is { } bytes ? EstimateTextBytes(TypeOf(new FileDescriptorProto()), bytes) / 2 : null;

    /// <summary>The message in descriptor.proto that one of the library's objects stands for.</summary>
    public static MessageType TypeOf(object value) =>
        BuiltInFiles.Standard.Find<MessageType>("google.protobuf." + value.GetType().Name)!;

    public static void Merge(ReadOnlySpan<byte> bytes, object target)
    {
        try
        {
            using var stream = new MemoryStream(bytes.ToArray());
            FileDescriptorSet.Serializer.Deserialize(stream, target, target.GetType());
        }
        catch (Exception e) when (e is ProtoBuf.ProtoException or OverflowException or IOException
            or InvalidOperationException)
        {
            throw new SchemaException("The schema's descriptor has a value that is out of range.", e);
        }
    }

    public static byte[] Write(object value)
    {
        using var stream = new MemoryStream();
        FileDescriptorSet.Serializer.Serialize(stream, value);
        return stream.ToArray();
    }

    /// <summary>Returns the descriptor for clients.</summary>
    public static byte[] WriteFile(FileDescriptorProto file)
    {
        foreach (var scope in Declarations.Of(file).Where(scope => scope.Fields.Exists(field => field.Proto3Optional)))
        {
            NameSyntheticOneofs(scope.Message!);
        }

        return Write(file);
    }

    private static byte[]? TryDecode(string text)
    {
        var trimmed = text.Trim();
        if (trimmed.Length == 0 || trimmed.Contains(' ') || !Base64.IsValid(trimmed))
        {
            return null;
        }

        // Validation also limits the nesting before the library recurses.
        var bytes = Convert.FromBase64String(trimmed);
        var type = TypeOf(new FileDescriptorProto());
        if (new PayloadValidator(BuiltInFiles.Standard).Validate(type, bytes, depth: 1) is { } problem)
        {
            throw new SchemaException($"The schema is neither .proto text nor a base64 file descriptor. {problem}");
        }

        return bytes;
    }

    /// <summary>A low estimate for a valid descriptor. Two bytes of it can become hundreds in memory.</summary>
    private static int EstimateTextBytes(MessageType type, ReadOnlySpan<byte> data)
    {
        var bytes = type.FullName == "google.protobuf.DescriptorProto" ? "message M {\n}\n".Length : "A = 0;\n".Length;
        var reader = new WireReader(data);
        while (reader.ReadTag(out var number, out var wire) is null)
        {
            reader.ReadValue(number, wire, depth: 0, out _, out var content);
            if (type.Find(number)?.Message is { } inner)
            {
                bytes += EstimateTextBytes(inner, data[content]);
            }
        }

        return bytes;
    }

    /// <summary>Chooses the names as protoc does, so that they do not collide with a field or another oneof.</summary>
    private static void NameSyntheticOneofs(DescriptorProto message)
    {
        var optional = message.Fields.FindAll(field => field.Proto3Optional);
        var declared = message.OneofDecls.SkipLast(optional.Count).Select(oneof => oneof.Name);
        var taken = message.Fields.Select(field => field.Name).Concat(declared).ToHashSet();
        foreach (var field in optional)
        {
            var name = field.Name.StartsWith('_') ? field.Name : "_" + field.Name;
            while (!taken.Add(name))
            {
                name = "X" + name;
            }

            message.OneofDecls[field.OneofIndex].Name = name;
        }
    }
}
