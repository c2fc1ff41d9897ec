using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Schemas.Tests.Formats.Protobuf;

public class ProtobufCompatibilityTests
{
    private const string Types = """
        message A { optional int32 x = 1; } message B { optional int32 x = 1; } enum E { ZERO = 0; }
        """;

    [Theory]
    [InlineData("", "optional int32 a = 1;", true, true)]
    [InlineData("optional int32 a = 1;", "reserved 1;", true, true)]
    [InlineData("optional int32 a = 1;", "optional int32 renamed = 1;", true, true)]
    [InlineData("optional A a = 1;", "optional B a = 1;", false, false)]
    [InlineData("optional A a = 1;", "optional bytes a = 1;", false, false)]
    [InlineData("optional G g = 1; message G {}", "optional group G = 1 {}", false, false)]
    [InlineData("optional string a = 1;", "repeated string a = 1;", true, true)]
    [InlineData("optional A a = 1;", "repeated A a = 1;", true, true)]
    [InlineData("optional int32 a = 1;", "repeated int32 a = 1;", true, false)]
    [InlineData("repeated int32 a = 1;", "repeated int32 a = 1 [packed = true];", true, true)]
    [InlineData("", "required int32 a = 1;", false, false)]
    [InlineData("required int32 a = 1;", "optional int32 a = 1;", true, false)]
    [InlineData("", "message N {}", true, false)]
    [InlineData("message N {} message O {}", "message O {} message N {}", true, true)]
    [InlineData("enum F { P = 0; Q = 1; }", "enum F { P = 0; }", true, true)]
    [InlineData("", "map<string, A> a = 1;", true, true)]
    [InlineData("map<int32, A> a = 1;", "map<int64, A> renamed = 1;", true, true)]
    [InlineData("map<string, A> a = 1;", "map<string, int32> a = 1;", false, false)]
    [InlineData("map<int32, B> a = 1;", "repeated A a = 1;", true, true)]
    [InlineData("optional A a = 1;", "oneof o { A a = 1; }", true, true)]
    [InlineData("optional A a = 1; optional A b = 2;", "oneof o { A a = 1; A b = 2; }", false, true)]
    [InlineData("oneof o { A a = 1; } optional A b = 2;", "oneof o { A a = 1; A b = 2; }", false, true)]
    [InlineData("oneof o { A a = 1; }", "oneof o { A a = 1; A b = 2; }", true, false)]
    [InlineData("oneof o { A a = 1; A b = 2; }", "oneof renamed { A a = 1; A b = 2; }", true, true)]
    [InlineData("", "oneof o { A a = 1; A b = 2; }", true, true)]
    [InlineData("optional M next = 1;", "optional M next = 1; repeated M all = 2;", true, true)]
    public void FindReadProblems_FollowsTheRules(string before, string after, bool isBackward, bool isForward)
    {
        var older = Protos.Parse($"message M {{ {before} }} {Types}");
        var newer = Protos.Parse($"message M {{ {after} }} {Types}");

        Assert.Equal(isBackward, newer.FindReadProblems(older).Count == 0);
        Assert.Equal(isForward, older.FindReadProblems(newer).Count == 0);
    }

    [Fact]
    public void FindReadProblems_ScalarTypes_AreCompatibleWithinTheirGroup()
    {
        string[] groups =
        [
            "int32 uint32 int64 uint64 bool E", "sint32 sint64", "string bytes", "fixed32 sfixed32",
            "fixed64 sfixed64", "float", "double",
        ];
        var schemas = groups
            .SelectMany(group => group.Split(' ').Select(
                type => (group, type, Schema: Protos.Parse($"message M {{ optional {type} a = 1; }} {Types}"))))
            .ToList();

        Assert.All(schemas, reader => Assert.Equal(
            reader.group.Split(' '),
            schemas.Where(writer => reader.Schema.FindReadProblems(writer.Schema) is []).Select(one => one.type)));
    }

    [Fact]
    public void FindReadProblems_ImportedTypeChanged_NamesTheField()
    {
        static ParsedSchema With(string type) => Protos.Proto3(
            "import 'a.proto'; message M { a.A a = 1; }",
            new ReferencedSchema("a.proto", $"package a; message A {{ optional A a = 1; optional {type} x = 2; }}"));

        Assert.Equal(
            ["The field a.A.x (2) is read as string, but written as int32."],
            With("string").FindReadProblems(With("int32")));
    }

    [Fact]
    public void FindReadProblems_PackageChanged_IsAProblem() => Assert.Contains(
        "package", Assert.Single(Protos.Proto3("package a;").FindReadProblems(Protos.Proto3("package b;"))));

    [Fact]
    public void FindReadProblems_ManyProblems_AreLimited()
    {
        var writer = Protos.Proto3(string.Concat(Enumerable.Range(0, 50).Select(i => $"message M{i} {{}}")));

        Assert.Equal(SchemaLimits.ProblemsMax, Protos.Proto3("").FindReadProblems(writer).Count);
    }

    [Fact]
    public void FindReadProblems_ImportedTypeMovedToAnotherPackage_ComparesItsFields()
    {
        static ParsedSchema With(string package, string type) => Protos.Proto3(
            $"import 'a.proto'; message M {{ {package}.A a = 1; }}",
            new ReferencedSchema("a.proto", $"package {package}; message A {{ optional {type} x = 1; }}"));

        Assert.Empty(With("v2", "int64").FindReadProblems(With("v1", "int32")));
        Assert.Contains("v2.A.x", Assert.Single(With("v2", "string").FindReadProblems(With("v1", "int32"))));
    }

    [Fact]
    public void FindReadProblems_ManyMapsReadAsOneWideMessage_StopsAtTheLimit()
    {
        static string Fields(string type) =>
            string.Concat(Enumerable.Range(1, 2_100).Select(number => $"{type} f{number} = {number};"));

        var writer = Protos.Proto3($"message M {{ {Fields("map<bool, bool>")} }}");
        var reader = Protos.Proto3($"message M {{ {Fields("repeated W")} }} message W {{ {Fields("bool")} }}");

        Assert.Contains("too complex", Assert.Single(reader.FindReadProblems(writer)));
    }
}
