using System.Collections.Concurrent;
using Google.Protobuf.Reflection;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>The imports that need no reference, because Confluent's serializers do not register them.</summary>
/// <remarks>Each is linked once, without its options, and shared by all schemas.</remarks>
internal static class BuiltInFiles
{
    private static readonly ConcurrentDictionary<string, ProtoFile> Linked = new();

    private static readonly Lazy<TypeSet> LazyStandard = new(() =>
    {
        var loader = new SchemaLoader();
        foreach (var name in "descriptor any duration empty field_mask struct timestamp wrappers".Split(' '))
        {
            loader.Import($"google/protobuf/{name}.proto");
        }

        return loader.Types;
    });

    /// <summary>The proto3 declarations of the files that protobuf-net does not embed.</summary>
    private static readonly Dictionary<string, string> Declared = new()
    {
        ["confluent/meta.proto"] = """
            package confluent;
            import "google/protobuf/descriptor.proto";
            message Meta { string doc = 1; map<string, string> params = 2; repeated string tags = 3; }
            extend google.protobuf.FileOptions { Meta file_meta = 1088; }
            extend google.protobuf.MessageOptions { Meta message_meta = 1088; }
            extend google.protobuf.FieldOptions { Meta field_meta = 1088; }
            extend google.protobuf.EnumOptions { Meta enum_meta = 1088; }
            extend google.protobuf.EnumValueOptions { Meta enum_value_meta = 1088; }
            """,
        ["confluent/type/decimal.proto"] = """
            package confluent.type;
            message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }
            """,

        // The JavaScript client compiles the file under this name.
        ["confluent/types/decimal.proto"] = """import public "confluent/type/decimal.proto";""",
        ["google/type/decimal.proto"] = "package google.type; message Decimal { string value = 1; }",
        ["google/type/interval.proto"] = """
            package google.type;
            import "google/protobuf/timestamp.proto";
            message Interval { google.protobuf.Timestamp start_time = 1; google.protobuf.Timestamp end_time = 2; }
            """,
        ["google/type/localized_text.proto"] = """
            package google.type;
            message LocalizedText { string text = 1; string language_code = 2; }
            """,
        ["google/type/phone_number.proto"] = """
            package google.type;
            message PhoneNumber {
              message ShortCode { string region_code = 1; string number = 2; }
              oneof kind { string e164_number = 1; ShortCode short_code = 2; }
              string extension = 3;
            }
            """,
    };

    /// <summary>The descriptor messages, with the standard options, and the types with their own JSON form.</summary>
    public static TypeSet Standard => LazyStandard.Value;

    public static ProtoFile? Find(string name)
    {
        if (Linked.TryGetValue(name, out var file))
        {
            return file;
        }

        return ReadText(name) is { } text ? Linked.GetOrAdd(name, new SchemaLoader().LoadBuiltIn(name, text)) : null;
    }

    private static string? ReadText(string name)
    {
        if (Declared.TryGetValue(name, out var declarations))
        {
            return "syntax = \"proto3\";" + declarations;
        }

        // Resource names have dots for slashes. Only one spelling may match, or the cache would grow.
        if (name.Split('/') is not (["google", "protobuf" or "type", _] or ["google", "protobuf", "compiler", _])
            || name.AsSpan().Count('.') != 1)
        {
            return null;
        }

        var resource = "ProtoBuf." + name.Replace('/', '.');
        var library = typeof(FileDescriptorSet).Assembly;
        if (!library.GetManifestResourceNames().Contains(resource))
        {
            return null;
        }

        using var reader = new StreamReader(library.GetManifestResourceStream(resource)!);
        return reader.ReadToEnd();
    }
}
