using ClusterLog.Protocol.Schemas;
using static ClusterLog.Schemas.Tests.Formats.Json.JsonSchemas;

namespace ClusterLog.Schemas.Tests.Formats.Json;

public sealed class JsonSchemaCompatibilityTests
{
    private const string Closed = "'additionalProperties':false";
    private const string Sealed = Draft2020 + ",'unevaluatedProperties':false";
    private const string A = "'a':{'type':'string'}";
    private const string B = "'b':{'type':'integer'}";
    private const string EventA = "{'type':'object','properties':{" + A + "},'required':['a']}";
    private const string EventB = "{'type':'object','properties':{" + B + "},'required':['b']}";
    private const string Next = "'next':{'oneOf':[{'type':'null'},{'$ref':'#'}]}";
    private const string IfA = "'if':{'required':['a']}";

    /// <summary>The second schema accepts more. The last column is the problem with reading the other way.</summary>
    [Theory]
    [InlineData("{'type':'integer'}", "{'type':'number'}", "$: the writer allows number, but the reader only integer")]
    [InlineData("{'type':'string'}", "{'type':['string','null']}", "the writer allows null")]
    [InlineData(EventA, "{'oneOf':[{'type':'null'}," + EventA + "]}", "the writer allows null")]
    [InlineData("{'enum':['a']}", "{'enum':['b','a']}", "the writer allows \"b\"")]
    [InlineData("{'const':'a'}", "{'type':'string','pattern':'^a'}", "enum or const")]
    [InlineData("{'minimum':1}", "{'exclusiveMinimum':0}", "at least 1 (minimum)")]
    [InlineData("{'exclusiveMaximum':1}", "{'maximum':1}", "less than 1 (exclusiveMaximum)")]
    [InlineData("{'multipleOf':0.3}", "{'multipleOf':0.1}", "a multiple of 0.3")]
    [InlineData("{'maxLength':5}", "{'maxLength':6}", "at most 5 characters (maxLength)")]
    [InlineData("{'pattern':'^a'}", "{}", "the pattern \"^a\"")]
    [InlineData("{'minItems':2}", "{'minItems':1}", "at least 2 items")]
    [InlineData("{'uniqueItems':true}", "{}", "uniqueItems")]
    [InlineData("{'items':{'type':'integer'}}", "{'items':{'type':'number'}}", "$[*]: ")]
    [InlineData("{'items':[{}],'additionalItems':false}", "{'items':[{},{}],'additionalItems':false}", "$[1]: ")]
    [InlineData("{" + Draft2020 + ",'prefixItems':[{},{'type':'null'}]}", "{'items':[{}]}", "$[1]: ")]
    [InlineData("{'contains':{'const':1}}", "{'contains':{'type':'integer'}}", "(contains)")]
    [InlineData("{'required':['a']}", "{}", "$.a: the reader requires this property")]
    [InlineData("{'required':['a','b']}", "{'minProperties':2}", "$.a: ")]
    [InlineData("{'properties':{" + A + "," + B + "}}", "{'properties':{" + A + "}}", "$.b: the reader adds this")]
    [InlineData("{" + Closed + "}", "{'properties':{" + A + "}," + Closed + "}", "$.a: the writer has this property")]
    [InlineData("{" + Closed + "}", "{}", "$.*: the writer allows undeclared properties")]
    [InlineData("{'additionalProperties':{'type':'string'}}", "{'properties':{" + A + "}}", "$.*: ")]
    [InlineData("{'patternProperties':{'^a':{'type':'string'}}}", "{'properties':{" + A + "}}", "[matching \"^a\"]")]
    [InlineData(
        "{'patternProperties':{'^s_':{'type':'string'}}," + Closed + "}",
        "{'patternProperties':{'^s_':{'type':'string'},'^i_':{'type':'integer'}}," + Closed + "}",
        "$.*: ")]
    [InlineData("{'propertyNames':{'maxLength':1}}", "{'propertyNames':{'maxLength':2}}", "propertyNames")]
    [InlineData("{'dependencies':{'a':['b','c']}}", "{'dependencies':{'a':['b']}}", "$.c: if \"a\" is present")]
    [InlineData("{'allOf':[" + EventA + "," + EventB + "]}", EventB, "$.a: ")]
    [InlineData("{'anyOf':[" + EventA + "]}", "{'anyOf':[" + EventB + "," + EventA + "]}", "$.a: ")]
    [InlineData("{'oneOf':[" + EventA + "]}", "{'oneOf':[" + EventA + "," + EventB + "]}", "$.a: ")]
    [InlineData("{'oneOf':[{'const':1},{'const':2}]}", "{'oneOf':[{'const':1},{'const':2},{'const':3}]}", "allows 3")]
    [InlineData(
        "{'oneOf':[{'required':['a']},{'required':['b']}]}",
        "{'oneOf':[{'required':['a']},{'required':['b']},{'required':['c']}]}",
        "no branch of the reader")]
    [InlineData("{'not':{'maxLength':2}}", "{'not':{'maxLength':1}}", "(not)")]
    [InlineData("{" + IfA + ",'then':{'required':['b','c']}}", "{" + IfA + ",'then':{'required':['b']}}", "$.c: ")]
    [InlineData(
        "{" + Sealed + ",'allOf':[" + EventA + "]}",
        "{" + Sealed + ",'allOf':[" + EventA + "],'properties':{" + B + "}}",
        "$.b: the writer has this property")]
    [InlineData(
        "{'type':'object','properties':{" + Next + "}," + Closed + "}",
        "{'type':'object','properties':{" + Next + "," + A + "}," + Closed + "}",
        "$.a: the writer has this property")]
    public void FindReadProblems_WiderSchema_ReadsOnlyInOneDirection(string narrow, string wide, string problem)
    {
        Assert.Empty(Parse(wide).FindReadProblems(Parse(narrow)));
        var problems = Parse(narrow).FindReadProblems(Parse(wide));
        Assert.Contains(problem, string.Join('\n', problems), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{'type':'string','title':'a','format':'date'}", "{'type':'string','default':'b','x-c':1}")]
    [InlineData("{'properties':{'a':{}}}", "{'properties':{'a':{'default':1}},'required':['a']}")]
    [InlineData("{'type':['null','string']}", "{'oneOf':[{'type':'string'},{'type':'null'}]}")]
    [InlineData("{'type':'boolean'}", "{'enum':[true,false]}")]
    [InlineData("{'type':'integer','exclusiveMinimum':0}", "{'type':'integer','minimum':1}")]
    [InlineData("{" + Draft4 + ",'maximum':1,'exclusiveMaximum':true}", "{'exclusiveMaximum':1.0}")]
    [InlineData("{'items':{'$ref':'#/definitions/a'},'definitions':{'a':" + EventA + "}}", "{'items':" + EventA + "}")]
    [InlineData("{'items':{'$ref':'#'},'maxItems':1}", "{'items':{'items':{'$ref':'#'},'maxItems':1},'maxItems':1}")]
    [InlineData("{}", "{'properties':{'a':{'description':'anything'}}}")]
    public void FindReadProblems_SameMeaning_ReadsInBothDirections(string first, string second)
    {
        Assert.Empty(Parse(first).FindReadProblems(Parse(second)));
        Assert.Empty(Parse(second).FindReadProblems(Parse(first)));
    }

    [Theory]
    [InlineData("{'type':'integer'}", "{'oneOf':[{'type':'integer'},{'type':'number'}]}")]
    [InlineData(EventA, "{'oneOf':[" + EventA + ",{'type':'object'}]}")]
    public void FindReadProblems_NewBranchAlsoMatchesOldValues_IsAProblem(string writer, string reader) =>
        Assert.Matches("several of the reader's", Assert.Single(Parse(reader).FindReadProblems(Parse(writer))));

    [Fact]
    public void FindReadProblems_ChangeInAReference_NamesTheField()
    {
        const string Order = "{'properties':{'lines':{'items':{'$ref':'line.json'}}}}";
        var reader = Parse(Order, ("line.json", "{'properties':{'price':{'maximum':9}}}"));
        var writer = Parse(Order, ("line.json", "{'properties':{'price':{'maximum':10}}}"));

        Assert.Equal(
            ["$.lines[*].price: the reader requires a value of at most 9 (maximum), but the writer does not"],
            reader.FindReadProblems(writer));
    }

    [Theory]
    [InlineData("{'allOf':[NEXT,NEXT]}")]
    [InlineData("{'anyOf':[NEXT,NEXT]}")]
    [InlineData("{'properties':{'a':NEXT,'b':NEXT}}")]
    public void FindReadProblems_ExponentiallyManyPaths_IsDecided(string template)
    {
        var narrow = Parse(Chain(40, template, "{'type':'string','maxLength':1}"));
        var wide = Parse(Chain(40, template, "{'type':'string','maxLength':2}"));

        Assert.Empty(wide.FindReadProblems(narrow));
        var problems = narrow.FindReadProblems(wide);
        Assert.InRange(problems.Count, 1, SchemaLimits.ProblemsMax);
        Assert.Contains(problems, problem => problem.Contains("maxLength", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public void FindReadProblems_BranchAddedToALargeUnion_IsCompatible()
    {
        static ParsedSchema Union(int count, int lengthMax)
        {
            var branches = Enumerable.Range(0, count).Select(index => $"{{'type':'object','required':['kind'],"
                + $"'properties':{{'kind':{{'const':{index}}},'text':{{'maxLength':{lengthMax}}}}}}}");
            return Parse($"{{'oneOf':[{string.Join(',', branches)}]}}");
        }

        Assert.Empty(Union(201, 6).FindReadProblems(Union(200, 5)));
        Assert.Matches("kind: the writer allows 3", Union(3, 5).FindReadProblems(Union(4, 5))[^1]);
    }

    [Theory]
    [InlineData("{'const':-1}", "{'const':-1},{'const':-2}", 5_000, null)]
    [InlineData("{'const':-1}", "{'maximum':-1}", 20, null)]
    [InlineData("{'const':-1}", "{'const':-2}", 20, "allows -1")]
    [InlineData("{'const':-1}", "{'maximum':0}", 20, "allows 0")]
    [InlineData("{'const':-1}", "{'const':-1},{'const':0}", 20, "allows 0")]
    public void FindReadProblems_UnionThatKeepsMostBranches_IsDecided(
        string before, string after, int count, string? problem)
    {
        var kept = string.Concat(Enumerable.Range(0, count).Select(index => $"{{'const':{index}}},"));

        var problems = Parse($"{{'oneOf':[{kept}{after}]}}").FindReadProblems(Parse($"{{'oneOf':[{kept}{before}]}}"));

        Assert.Matches(problem ?? "^$", string.Concat(problems));
    }
}
