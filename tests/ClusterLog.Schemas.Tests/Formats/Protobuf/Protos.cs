using System.Buffers;
using System.Text;
using System.Text.Json;
using ClusterLog.Schemas.Formats.Protobuf;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace ClusterLog.Schemas.Tests.Formats.Protobuf;

/// <summary>Sample schemas and shorthands for the Protobuf tests.</summary>
internal static class Protos
{
    /// <summary>In the form that the registry prints.</summary>
    public const string Order = """
        syntax = "proto3";
        package shop;

        import "confluent/meta.proto";
        import "google/protobuf/any.proto";
        import "google/protobuf/duration.proto";
        import "google/protobuf/field_mask.proto";
        import "google/protobuf/struct.proto";
        import "google/protobuf/timestamp.proto";
        import "google/protobuf/wrappers.proto";

        option java_package = "com.example.shop";

        message Order {
          reserved 50, 60 to max;
          reserved "old";

          int64 order_id = 1;
          optional string note = 2 [json_name = "remark", (confluent.field_meta) = { doc: "é 🙂", tags: ["PII"] }];
          map<sint32, Line> lines = 3;
          repeated sint64 deltas = 4;
          State state = 5;

          oneof payment {
            string card = 6;
            fixed64 account = 7;
          }

          bytes token = 8;
          float weight = 9;
          google.protobuf.Timestamp at = 10;
          google.protobuf.Duration ttl = 11;
          google.protobuf.Any extra = 12;
          google.protobuf.Value free = 13;
          google.protobuf.UInt64Value count = 14;
          google.protobuf.FieldMask mask = 15;
          repeated Order parts = 16;
          sfixed32 small = 17;

          message Line {
            string sku = 1;
          }

          message Gift {
            bool wrapped = 1;
          }
        }

        enum State {
          NEW = 0;
          LOST = -1 [deprecated = true];
        }

        service Orders {
          rpc Watch(shop.Order) returns (stream shop.Order);
        }

        """;

    /// <summary>In the form that the registry prints.</summary>
    public const string Legacy = """
        syntax = "proto2";
        package old;

        import "google/protobuf/descriptor.proto";

        extend google.protobuf.MessageOptions {
          repeated Item rule = 5000;
        }

        extend google.protobuf.FieldOptions {
          optional bool flag = 5000;
        }

        extend old.Item {
          optional string label = 100;
        }

        message Item {
          option (old.rule) = { id: 1 };
          option (old.rule) = { id: 0, Part: [{ text: "a" }, {}] };

          extensions 100 to 199;
          extensions 300;

          required int32 id = 1;
          optional double ratio = 2 [default = 1.25e-07, (old.flag) = false];
          optional bytes magic = 3 [default = "\000\377\""];

          message Before {
          }

          repeated group Part = 4 [deprecated = true] {
            optional string text = 1 [default = "tab\t"];
          }

          repeated int32 packed = 5 [packed = true];

          enum Kind {
            reserved -5 to -2;

            ONE = 1;
          }
        }

        """;

    public const string Edition = """
        edition = "2023";

        option features.field_presence = IMPLICIT;

        message Event {
          reserved gone;

          int32 id = 1 [features.field_presence = LEGACY_REQUIRED];
          Event next = 2 [features.message_encoding = DELIMITED];
          repeated int32 plain = 3 [features.repeated_field_encoding = EXPANDED];
          repeated int32 packed = 4;
          int32 zero = 5;
        }

        """;

    public static ProtobufSchema Parse(string text, params ReferencedSchema[] references) =>
        ProtobufSchema.Parse(text, references);

    public static ProtobufSchema Proto3(string declarations, params ReferencedSchema[] references) =>
        Parse("syntax = 'proto3';\n" + declarations, references);

    /// <summary>Parses a compiled file as Confluent's .NET serializer sends it.</summary>
    public static ProtobufSchema Parse(FileDescriptor file) => Parse(file.SerializedData.ToBase64());

    public static ByteString Serialized(this ProtobufSchema schema) =>
        ByteString.FromBase64(schema.Format("serialized"));

    public static byte[] ToPayload(this ProtobufSchema schema, string json, string? messageName = null)
    {
        using var document = JsonDocument.Parse(json, new() { MaxDepth = 1000 });
        var output = new ArrayBufferWriter<byte>();
        schema.Encode(document.RootElement, messageName, output);
        return output.WrittenSpan.ToArray();
    }

    public static string ToJson(this ProtobufSchema schema, byte[] payload)
    {
        var output = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(output))
        {
            schema.Decode(payload, writer);
        }

        return Encoding.UTF8.GetString(output.WrittenSpan);
    }

    public static byte[] Hex(string text) => Convert.FromHexString(text.Replace(" ", "", StringComparison.Ordinal));

    public static void AssertSameJson(string expected, string actual)
    {
        using var left = JsonDocument.Parse(expected);
        using var right = JsonDocument.Parse(actual);
        Assert.True(JsonElement.DeepEquals(left.RootElement, right.RootElement), $"{expected}\n{actual}");
    }
}
