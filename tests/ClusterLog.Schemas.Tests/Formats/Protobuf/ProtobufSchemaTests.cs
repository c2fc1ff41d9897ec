using Google.Protobuf;
using Google.Protobuf.Reflection;
using Google.Protobuf.WellKnownTypes;

namespace ClusterLog.Schemas.Tests.Formats.Protobuf;

public class ProtobufSchemaTests
{
    private static readonly FileDescriptor[] Compiled =
    [
        DescriptorReflection.Descriptor, AnyReflection.Descriptor, DurationReflection.Descriptor,
        FieldMaskReflection.Descriptor, StructReflection.Descriptor, TimestampReflection.Descriptor,
        WrappersReflection.Descriptor, SourceContextReflection.Descriptor, TypeReflection.Descriptor,
        ApiReflection.Descriptor, EmptyReflection.Descriptor,
    ];

    [Theory]
    [InlineData(Protos.Order)]
    [InlineData(Protos.Legacy)]
    [InlineData(Protos.Edition)]
    public void Parse_TextOrDescriptor_GivesTheSameText(string text)
    {
        var schema = Protos.Parse(text);
        var fromDescriptor = Protos.Parse(schema.Format("serialized"));
        var reformatted = Protos.Parse("\uFEFF/* a */" + text.Replace("\n", " // b\r\n\t", StringComparison.Ordinal));

        Assert.Equal(text, schema.Text);
        Assert.Equal(text, fromDescriptor.Text);
        Assert.Equal(text, reformatted.Text);
        Assert.Equal(schema.Serialized(), fromDescriptor.Serialized());
        Assert.Equal(schema.NormalizedText, Protos.Parse(schema.NormalizedText).NormalizedText);
    }

    [Fact]
    public void Parse_DescriptorsOfProtoc_KeepsEveryMessage()
    {
        foreach (var file in Compiled)
        {
            var served = FileDescriptorProto.Parser.ParseFrom(Protos.Parse(file).Serialized());
            foreach (var field in served.MessageType.SelectMany(Descend).SelectMany(message => message.Field))
            {
                field.ClearJsonName();
            }

            var original = file.ToProto();
            Assert.Equal(original.MessageType, served.MessageType);
            Assert.Equal(original.EnumType, served.EnumType);
            Assert.Equal(original.Options, served.Options);
        }

        static IEnumerable<DescriptorProto> Descend(DescriptorProto message) =>
            message.NestedType.SelectMany(Descend).Append(message);
    }

    [Theory]
    [InlineData(Protos.Order, "shop.Order")]
    [InlineData(Protos.Legacy, "old.Item")]
    [InlineData(Protos.Edition, "Event")]
    public void Format_Serialized_LoadsInGoogleProtobuf(string text, string first)
    {
        var meta = new FileDescriptorProto { Name = "confluent/meta.proto" }.ToByteString();

        var files = FileDescriptor.BuildFromByteStrings(
            [.. Compiled.Select(file => file.SerializedData), meta, Protos.Parse(text).Serialized()]);

        Assert.Equal(first, files[^1].MessageTypes[0].FullName);
    }

    [Theory]
    [InlineData("confluent/type/decimal.proto", "confluent.type.Decimal")]
    [InlineData("confluent/types/decimal.proto", "confluent.type.Decimal")]
    [InlineData("google/protobuf/api.proto", "google.protobuf.Api")]
    [InlineData("google/type/money.proto", "google.type.Money")]
    [InlineData("google/type/datetime.proto", "google.type.DateTime")]
    [InlineData("google/type/decimal.proto", "google.type.Decimal")]
    [InlineData("google/type/interval.proto", "google.type.Interval")]
    [InlineData("google/type/localized_text.proto", "google.type.LocalizedText")]
    [InlineData("google/type/phone_number.proto", "google.type.PhoneNumber")]
    public void Parse_BuiltInImport_NeedsNoReference(string path, string type) => Assert.Contains(
        $"{type} a = 1;", Protos.Proto3($"import '{path}'; message M {{ .{type} a = 1; }}").Text);

    [Fact]
    public void Parse_BuiltInFilesAsReferences_KeepTheirMeaning()
    {
        var references = Compiled.Select(file => new ReferencedSchema(file.Name, Protos.Parse(file).Text)).ToArray();
        const string Json = """{"at":"2026-01-02T03:04:05Z"}""";

        var schema = Protos.Parse(Protos.Order, references);

        Assert.Equal(Protos.Order, schema.Text);
        Assert.Equal(Json, schema.ToJson(schema.ToPayload(Json)));
    }

    [Fact]
    public void Parse_Imports_SeeOnlyDirectAndPublicOnes()
    {
        const string Text = "import 'b.proto'; message M { a.A a = 1; }";
        var a = new ReferencedSchema("a.proto", "package a; message A {}");

        Assert.Contains("a.A a", Protos.Proto3(Text, a, new("b.proto", "import public 'a.proto';")).Text);
        Assert.Contains("a.A a", Protos.Proto3(Text, a with { Name = "not the import's path" }).Text);
        Assert.Throws<SchemaException>(() => Protos.Proto3(Text, a, new("b.proto", "import 'a.proto';")));
    }

    [Theory]
    [InlineData("message a {} message A {} message M { A x = 1; a y = 2; }", "A x = 1;\n  a y = 2;")]
    [InlineData("message A {} message M { message A {} .A x = 010; }", ".A x = 8;")]
    [InlineData("package p; message string {} message M { p . string x = 1; }", "p.string x = 1;")]
    [InlineData("message M { int32 a_b = 1 [json_name = 'aB']; }", "int32 a_b = 1;")]
    [InlineData("message M { M a = 1 [edition_defaults = { edition: '2023', value: 'A' }]; }", "{ value: \"A\" }")]
    [InlineData("option go_package = 'a' \"\\x62\\u00e9\\33\";", "\"abé\\033\"")]
    [InlineData("message M { int32 a = 1 [(x.y).z={k:[1,2]}, (n)=-1]; }", "[(x.y).z = { k: [ 1, 2 ] }, (n) = -1]")]
    [InlineData(
        "message M { repeated AEntry a = 1; message AEntry { option map_entry=true; int32 key=1; M value=2; } }",
        "map<int32, M> a = 1;")]
    [InlineData(
        "message M { repeated AEntry a = 1; message AEntry { option map_entry=true; int32 key=1; M value=2; } "
            + "message N {} }",
        "repeated AEntry a = 1;")]
    public void Text_KeepsTheMeaning(string declarations, string expected)
    {
        var text = Protos.Proto3(declarations).Text;

        Assert.Contains(expected, text);
        Assert.Equal(text, Protos.Parse(text).Text);
    }

    [Fact]
    public void NormalizedText_SortsFieldsButNotMessages()
    {
        var one = Protos.Proto3("message B { int32 y = 2; oneof o { B z = 3; B x = 1; } } message A {}");
        var other = Protos.Proto3("message B { oneof o { B x = 1; B z = 3; } int32 y = 2; } message A {}");
        var swapped = Protos.Proto3("message A {} message B { oneof o { B x = 1; B z = 3; } int32 y = 2; }");

        Assert.NotEqual(one.Text, other.Text);
        Assert.Equal(one.NormalizedText, other.NormalizedText);
        Assert.NotEqual(one.NormalizedText, swapped.NormalizedText);
    }

    [Theory]
    [InlineData("message M {\n int32 a = 1\n int32 b = 2; }", "Line 3")]
    [InlineData("message M { Missing a = 1; }", "\"Missing\" of M.a")]
    [InlineData("message A {} message M { a x = 1; }", "\"a\" of M.x")]
    [InlineData("import 'other.proto';", "not among the schema's references")]
    [InlineData("message M { int32 a = 1; map<int32, int32> b = 1; }", "number 1 twice")]
    [InlineData("message M { reserved 1; int32 a = 1; }", "reserves the number 1")]
    [InlineData("message M { int32 a = 19000; } message N {}", "19000")]
    [InlineData("message M { int32 a_b = 1; int32 aB = 2; }", "same JSON name")]
    [InlineData("message M { required int32 a = 1; }", "proto2")]
    [InlineData("message M { int32 a = 1 [default = 1]; }", "no default")]
    [InlineData("message M { string a = 1 [packed = true]; }", "cannot be packed")]
    [InlineData("message M { oneof o {} }", "oneof without fields")]
    [InlineData("message M { option map_entry = true; }", "not a valid map entry")]
    [InlineData("message M { oneof o { repeated M a = 1; } }", "no label")]
    [InlineData("message M { repeated map<int32, M> a = 1; }", "cannot have a label")]
    [InlineData("message M { map<float, M> a = 1; }", "not a valid map entry")]
    [InlineData("message M { group G = 1 {} }", "proto2")]
    [InlineData("message M { extensions 1; }", "proto2")]
    [InlineData("message M {} syntax = 'proto2';", "before types")]
    [InlineData("message a.b {}", "not a valid name")]
    [InlineData("enum E { A = 1; }", "first value")]
    [InlineData("enum E { A = 0; B = 0; }", "allow_alias")]
    [InlineData("enum E { A = 0; } enum F { A = 0; }", "A is declared twice")]
    [InlineData("option java_pakage = 'a';", "java_pakage")]
    [InlineData("message M { /* ", "comment is not closed")]
    [InlineData("message M { int32 a = 1;", "end of file")]
    public void Parse_InvalidText_SaysWhy(string declarations, string expected) =>
        Assert.Contains(expected, Assert.Throws<SchemaException>(() => Protos.Proto3(declarations)).Message);

    [Theory]
    [InlineData("message M {", 200, "levels deep")]
    [InlineData("// comment\n", 200_000, "larger than")]
    [InlineData("message M { option (a) = { ) };", 200, "64 parts")]
    [InlineData("a", 2_000, "characters")]
    public void Parse_BeyondALimit_SaysWhich(string part, int count, string expected)
    {
        var text = string.Concat(Enumerable.Repeat(part, count));

        Assert.Contains(expected, Assert.Throws<SchemaException>(() => Protos.Proto3(text)).Message);
    }

    [Fact]
    public void Parse_ManyFields_IsAccepted()
    {
        var fields = string.Concat(Enumerable.Range(1, 12_000).Select(number => $"bool f{number} = {number};"));

        Assert.Contains("f12000", Protos.Proto3($"message M {{ {fields} }}").Text);
    }

    [Fact]
    public void Parse_DescriptorOfTooManyMessages_IsRefusedBeforeItIsBuilt()
    {
        var file = new FileDescriptorProto { MessageType = { Enumerable.Repeat(new DescriptorProto(), 200_000) } };
        var text = file.ToByteString().ToBase64();

        Assert.Contains("larger than", Assert.Throws<SchemaException>(() => Protos.Parse(text)).Message);
    }
}
