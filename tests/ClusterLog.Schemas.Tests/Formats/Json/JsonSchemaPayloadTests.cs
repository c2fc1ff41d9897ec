using System.Buffers;
using System.Text;
using System.Text.Json;
using static ClusterLog.Schemas.Tests.Formats.Json.JsonSchemas;

namespace ClusterLog.Schemas.Tests.Formats.Json;

public sealed class JsonSchemaPayloadTests
{
    // In the style of NJsonSchema, with the keywords that Java's and Connect's generators add.
    private const string Generated = "{" + Draft4 + """
        ,'title':'Order','type':'object','additionalProperties':false,'required':['Id'],'javaType':'a.Order',
        'properties':{
          'Id':{'type':'integer','format':'int32','connect.index':0,'minimum':0.0,'exclusiveMinimum':true},
          'At':{'type':'string','format':'date-time','description':null},
          'State':{'$ref':'#/definitions/State'},
          'Next':{'oneOf':[{'type':'null'},{'$ref':'#'}]}},
        'definitions':{'State':{'type':'integer','x-enumNames':['New','Paid'],'enum':[0,1]}}}
        """;

    private const string Tagged = "{'oneOf':[{'properties':{'kind':{'const':'a'},'n':{'type':'string'}}},"
        + "{'properties':{'n':{'maximum':1},'kind':{'const':'b'}}}]}";

    [Theory]
    [InlineData(Generated, "{'Id':1,'At':'2020-01-01T00:00:00','Next':null}", "{}", "$.Id: is missing (required)")]
    [InlineData(Generated, "{'Id':1}", "{'Id':0}", "$.Id: must be greater than 0 (exclusiveMinimum)")]
    [InlineData(Generated, "{'Id':1.0}", "{'Id':1,'a b':1}", "$[\"a b\"]: is not allowed (additionalProperties)")]
    [InlineData(Generated, "{'Id':1,'State':1}", "{'Id':1,'Next':{'State':2}}", "$.Next.State: must be one of 0, 1")]
    [InlineData(Generated, "{'Id':1,'Next':{'Id':2}}", "{'Next':1}", "$.Next: expected null or object, found number")]
    [InlineData(Tagged, "{'kind':'b','n':1}", "{'kind':'b','n':2}", "$.n: must be at most 1 (maximum); no other")]
    [InlineData(Tagged, "{'kind':'a'}", "{}", "$: matches more than one branch (oneOf)")]
    [InlineData("{'multipleOf':0.01}", "19.99", "0.001", "$: must be a multiple of 0.01")]
    [InlineData("{'multipleOf':3}", "3e2000000000", "1e2000000000", "$: must be a multiple of 3")]
    [InlineData("{'maximum':9007199254740992}", "-1e999999", "9007199254740993", "$: must be at most")]
    [InlineData("{'type':'integer'}", "1e400", "1e99999999999", "$: cannot be validated: a number has")]
    [InlineData("{'maxLength':1}", @"'\ud83d\ude00'", @"'e\u0301'", "$: must have at most 1 characters")]
    [InlineData(@"{'pattern':'^\\d+$'}", "'12'", @"'12\n'", "$: must match")]
    [InlineData(@"{'pattern':'^[\\w-.]+\\_$'}", "'a-b._'", "'é_'", "$: must match")]
    [InlineData(@"{'pattern':'^\\p{Alnum}[\\p{Punct}-]+$'}", "'a[-~'", "'é['", "$: must match")]
    [InlineData("{'pattern':'^(?!x)😀+$'}", "'😀😀'", "'x'", "$: must match")]
    [InlineData("{'uniqueItems':true}", "[1,'1',[1]]", "[{'a':1,'b':2},{'b':2.0,'a':1}]", "$: must not have equal")]
    [InlineData("{'items':[{}],'additionalItems':{'type':'null'}}", "[1,null]", "[1,null,2]", "$[2]: expected null")]
    [InlineData("{'minItems':1}", "[1]", "[]", "$: must have at least 1 items (minItems)")]
    [InlineData("{'maxProperties':0}", "{}", "{'a':1}", "$: must have at most 0 properties")]
    [InlineData("{'contains':{'type':'null'}}", "[1,null]", "[1]", "$: must have at least 1 matching items")]
    [InlineData("{'propertyNames':{'maxLength':1}}", "{'a':1}", "{'ab':1}", "$.ab: the property's name is invalid")]
    [InlineData("{'dependencies':{'a/~':['b']}}", "{'b':1}", "{'a/~':1}", "$.b: is missing")]
    [InlineData("{'properties':{'':{'items':false}}}", "{'':[]}", "{'':[1]}", "$[\"\"][0]: is not allowed (items)")]
    [InlineData("{'patternProperties':{'^a':{'type':'null'}}}", "{'b':1}", "{'a/~1':1}", "$[\"a/~1\"]: expected null")]
    [InlineData("{'if':{'minimum':5},'then':{'const':7},'else':{'not':{'const':1}}}", "7", "1", "$: matches a schema")]
    [InlineData("{" + Draft4 + ",'contains':false,'const':[1]}", "[1]", "[2]", "$: must be [1] (const)")]
    [InlineData("{" + Draft6 + ",'if':true,'then':false,'const':1}", "1", "2", "$: must be 1 (const)")]
    [InlineData("{'$ref':'#/$defs/a','maximum':0,'$defs':{'a':{'maximum':1}}}", "1", "2", "$: must be at most 1")]
    [InlineData("{" + Draft2019 + ",'$ref':'#/$defs/a','maximum':0,'$defs':{'a':{}}}", "0", "1", "$: must be at most")]
    [InlineData("{" + Draft2020 + ",'prefixItems':[{}],'unevaluatedItems':false}", "[1]", "[1,2]", "$[1]: is not")]
    [InlineData(
        "{" + Draft2020 + ",'allOf':[{'properties':{'a/~':{}}}],'unevaluatedProperties':false}",
        "{'a/~':1}",
        "{'a/~':1,'b':1}",
        "$.b: is not allowed (unevaluatedProperties)")]
    [InlineData("{}", "{'a':1}", "{'a':1,'a':2}", "The payload is not valid JSON: Duplicate property")]
    [InlineData("{}", "\uFEFF1", "1 2", "The payload is not valid JSON")]
    [InlineData("{}", "null", "", "The payload is not valid JSON")]
    public void Validate_Rule_AcceptsOneAndExplainsTheOther(string text, string valid, string invalid, string reason)
    {
        var schema = Parse(text);

        Assert.Null(schema.Check(valid));
        Assert.StartsWith(reason, schema.Check(invalid), StringComparison.Ordinal);
    }

    [Fact]
    public void Validate_NestedPayload_IsAcceptedUpToTheLimit()
    {
        var schema = Parse("{'oneOf':[{'type':'null'},{'allOf':[{'type':'array','items':{'$ref':'#'}}]}]}");

        Assert.Null(schema.Check(new string('[', 100) + new string(']', 100)));
        Assert.Matches("depth of 100", schema.Check(new string('[', 101) + new string(']', 101)));
    }

    [Theory]
    [InlineData("{'allOf':[NEXT,NEXT]}", "{'type':'number'}")]
    [InlineData("{'anyOf':[NEXT,NEXT]}", "{'type':'string'}")]
    public void Validate_ExponentialFanOut_StopsAtTheStepLimit(string template, string last) =>
        Assert.Contains("steps", Parse(Chain(50, template, last)).Check("1"), StringComparison.Ordinal);

    [Fact]
    public void Validate_LongChainAtEveryLevel_DoesNotOverflowTheStack()
    {
        var schema = Parse(Chain(60, "{'anyOf':[NEXT]}", "{'items':{'$ref':'#'}}"));

        Assert.Contains("nested", schema.Check(new string('[', 100) + new string(']', 100)), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public void Validate_ManyUniqueItems_IsAccepted() =>
        Assert.Null(Parse("{'uniqueItems':true}").Check($"[{string.Join(',', Enumerable.Range(0, 50_000))}]"));

    [Fact]
    [Trait("Category", "Sweep")]
    public void Validate_PatternThatBacktracksExponentially_IsAnsweredOrStopped()
    {
        var payload = $"'{new string('a', 60)}!'";

        Assert.Null(Parse("{'not':{'pattern':'^(a+)+$'}}").Check(payload));
        Assert.Matches("took more than 250 ms", Parse("{'pattern':'^(?=a)(a+)+$'}").Check(payload));
    }

    [Fact]
    public void EncodeAndDecode_KeepTheValueAndDropWhitespace()
    {
        var schema = Parse("{'required':['a']}");
        var payload = new ArrayBufferWriter<byte>();
        schema.Encode(JsonElement.Parse("""{ "b": "x y", "a": [1.10, 1e400] }"""), null, payload);

        Assert.Equal("""{"b":"x y","a":[1.10,1e400]}""", Encoding.UTF8.GetString(payload.WrittenSpan));
        Assert.Equal("""{"b":"x y","a":[1.10,1e400]}""", Decode(schema, payload.WrittenSpan.ToArray()));
    }

    [Fact]
    public void Encode_InvalidValue_NamesTheFieldAndWritesNothing()
    {
        var payload = new ArrayBufferWriter<byte>();

        var error = Assert.Throws<SchemaException>(
            () => Parse("{'required':['a']}").Encode(JsonElement.Parse("{}"), null, payload));

        Assert.Equal(("$.a: is missing (required)", 0), (error.Message, payload.WrittenCount));
    }

    [Fact]
    public void Decode_NeedsJsonButNotAValidValue()
    {
        var schema = Parse("false");

        Assert.Equal("[1]", Decode(schema, [.. "[ 1 ]"u8]));
        Assert.Throws<SchemaException>(() => Decode(schema, [.. "[1"u8]));
        Assert.Throws<SchemaException>(() => Decode(schema, [(byte)'"', 0xFF, (byte)'"']));
        Assert.Throws<SchemaException>(() => Decode(schema, [.. "\"\\udc00\""u8]));
    }

    private static string Decode(ParsedSchema schema, byte[] payload)
    {
        var json = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(json))
        {
            schema.Decode(payload, writer);
        }

        return Encoding.UTF8.GetString(json.WrittenSpan);
    }
}
