using System.Net;
using System.Net.Sockets;
using ClusterLog.Protocol.Schemas;
using static ClusterLog.Schemas.Tests.Formats.Json.JsonSchemas;

namespace ClusterLog.Schemas.Tests.Formats.Json;

public sealed class JsonSchemaParseTests
{
    [Fact]
    public void Text_KeepsOrderAndSpelling_AndNormalizedTextSortsKeys()
    {
        var schema = Parse(
            "\uFEFF{ 'title': 'a \\' b\\\\',\r\n\t'properties': { 'z': {}, '\\u00e9': { 'minimum': 1.50 } } }");

        Assert.Equal(Quoted(@"{'title':'a \' b\\','properties':{'z':{},'\u00e9':{'minimum':1.50}}}"), schema.Text);
        Assert.Equal(Quoted(@"{'properties':{'z':{},'é':{'minimum':1.50}},'title':'a \' b\\'}"), schema.NormalizedText);
        Assert.Equal(schema.Text, Parse(schema.Text).Text);
    }

    [Theory]
    [InlineData("", "not valid JSON")]
    [InlineData("{\n'type':'string',}", "(line 2, byte 17)")]
    [InlineData("{'type':'string','type':'null'}", "Duplicate property")]
    [InlineData(@"{'title':'\ud800'}", "not valid JSON")]
    [InlineData("'string'", "must be an object or a boolean")]
    [InlineData("{'properties':{'a':{'type':'int'}}}", "\"#/properties/a/type\": \"int\" is not a type")]
    [InlineData("{'properties':{'a':{'required':true}}}", "expected a JSON array")]
    [InlineData("{'minLength':-1}", "not negative")]
    [InlineData("{'multipleOf':0}", "greater than 0")]
    [InlineData("{'maximum':1e99999999999}", "exponent")]
    [InlineData("{'anyOf':[]}", "at least one schema")]
    [InlineData("{'patternProperties':{'(':{}}}", "not a valid regular expression")]
    [InlineData("{'pattern':'(?x)(a?) {999999999}'}", "comments")]
    [InlineData("{" + Draft2020 + ",'items':[{}]}", "prefixItems")]
    [InlineData("{'$ref':'#/definitions/gone'}", "does not exist")]
    [InlineData("{'definitions':{'unused':{'$ref':'other.json'}}}", "\"other.json\" is not among")]
    [InlineData("{'$ref':'#'}", "refers to itself")]
    [InlineData("{'anyOf':[{'type':'null'},{'not':{'$ref':'#'}}]}", "refers to itself")]
    [InlineData("{'dependencies':{'a':{'$ref':'#'}}}", "refers to itself")]
    [InlineData("{" + Draft2020 + ",'$dynamicAnchor':'a','$dynamicRef':'#a'}", "refers to itself")]
    public void Parse_InvalidSchema_NamesTheCause(string schema, string expected) =>
        Assert.Contains(expected, Refusal(schema), StringComparison.Ordinal);

    [Fact]
    [Trait("Category", "Sweep")]
    public void Parse_BeyondALimit_IsRefused()
    {
        var nested = string.Concat(Enumerable.Repeat("{'not':", 129)) + "{}" + new string('}', 129);
        var large = $"{{'title':'{new string('x', SchemaLimits.SchemaBytesMax)}'}}";
        var patterns = string.Join(',', Enumerable.Range(0, 2_500).Select(index => $"'^{index}':true"));

        Assert.Matches("patterns are too many", Refusal($"{{'patternProperties':{{{patterns}}}}}"));
        Assert.Contains("depth of 128", Refusal(nested), StringComparison.Ordinal);
        Assert.Contains("larger than", Refusal(large), StringComparison.Ordinal);
        Assert.Contains("in a row", Refusal(Chain(3_000, "NEXT", "{}")), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("http://example.com/order.json", "unit.json", "unit.json")]
    [InlineData("http://example.com/order.json", "./unit.json", "unit.json")]
    [InlineData("http://example.com/order.json", "unit.json", "http://example.com/unit.json")]
    [InlineData("http://example.com/order.json", "http://example.com/unit.json", "unit.json")]
    [InlineData("http://example.com/a/order.json", "../b/unit.json", "http://example.com/b/unit.json")]
    [InlineData("order.json", "http://unit.json", "http://unit.json")]
    [InlineData("order.json", "urn:example:own-id", "any name")]
    [InlineData("urn:example:order", "com.example.Unit", "com.example.Unit")]
    [InlineData("", "http://not a uri", "http://not a uri")]
    public void Parse_RegisteredReference_Resolves(string id, string address, string name)
    {
        var schema = Parse(
            $"{{'$id':'{id}','items':{{'$ref':'{address}#/definitions/a~1b'}}}}",
            ("leaf.json", "{'type':'boolean'}"),
            (name, "{'$id':'urn:example:own-id','definitions':{'a/b':{'$ref':'leaf.json'}}}"));

        Assert.Null(schema.Check("[true]"));
        Assert.Equal("$[0]: expected boolean, found number (type)", schema.Check("[1]"));
    }

    [Theory]
    [InlineData("http://json-schema.org/draft-04/schema#")]
    [InlineData("http://json-schema.org/draft-06/schema#")]
    [InlineData("https://json-schema.org/draft-07/schema")]
    [InlineData("https://json-schema.org/draft/2019-09/schema")]
    [InlineData("https://json-schema.org/draft/2020-12/schema")]
    public void Parse_ReferenceToAMetaSchema_Resolves(string uri)
    {
        var schema = Parse($"{{'$ref':'{uri}'}}");

        Assert.Null(schema.Check("{'properties':{'a':{'minLength':1}}}"));
        Assert.StartsWith(
            "$.properties.a.minLength: must be at least 0",
            schema.Check("{'properties':{'a':{'minLength':-1}}}"),
            StringComparison.Ordinal);
    }

    [Fact]
    public void Parse_UriOfAListener_SendsNoRequest()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var uri = $"http://{listener.LocalEndpoint}/schema.json";

        Assert.Contains("never downloaded", Refusal($"{{'$ref':'{uri}'}}"), StringComparison.Ordinal);
        Assert.Contains("never downloaded", Refusal($"{{'$id':'{uri}','$ref':'b.json'}}"), StringComparison.Ordinal);
        Assert.NotNull(Parse($"{{'$schema':'{uri}','required':['a']}}").Check("{}"));
        Assert.False(listener.Pending());
    }

    [Fact]
    public void Parse_SchemasWithTheSameId_StayApart()
    {
        const string Id = "'$id':'http://example.com/shared.json'";
        var first = Parse("{" + Id + ",'type':'array','items':{'$ref':'shared.json'}}");
        Assert.Null(first.Check("[[]]"));
        var second = Parse("{" + Id + ",'type':'string'}");

        Assert.Null(second.Check("'a'"));
        Assert.NotNull(first.Check("['a']"));
        Assert.Contains("is not among", Refusal("{'$ref':'http://example.com/shared.json'}"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("((a?){9999}){9999}")]
    [InlineData("(?>(a*)+?)")]
    public void Parse_CostlyPattern_FailsOnlyRegistrationAndItsOwnMatches(string pattern)
    {
        var properties = $"'properties':{{'a':{{'pattern':'{pattern}'}}}}";
        var schema = Parse($"{{{properties}}}");

        Assert.Matches("#/properties/a/pattern.*repeats groups", schema.RegistrationProblem);
        Assert.Matches("repeats groups", schema.Check("{'a':'a'}"));
        Assert.Null(schema.Check("{'b':'a'}"));
        Assert.Empty(schema.FindReadProblems(Parse($"{{{properties},'required':['a']}}")));
        Assert.Null(Parse("{'pattern':'(?>(a+)+?)'}").RegistrationProblem);
    }
}
