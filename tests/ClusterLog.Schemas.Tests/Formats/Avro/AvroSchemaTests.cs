using ClusterLog.Protocol.Schemas;
using ClusterLog.Schemas.Formats.Avro;

namespace ClusterLog.Schemas.Tests.Formats.Avro;

public sealed class AvroSchemaTests
{
    private const string Fixed = "{'type':'fixed','name':'F','size':4}";
    private const string Address = "{'type':'record','name':'Address','namespace':'a','fields':[]}";

    [Theory]
    [InlineData("'string'")]
    [InlineData("[]")]
    [InlineData("{'type':'string','avro.java.string':'String'}")]
    [InlineData("{'type':'string','logicalType':'date'}")]
    [InlineData("{'type':'long','logicalType':'unknown'}")]
    [InlineData("{'type':'long','logicalType':7}")]
    [InlineData("{'type':'bytes','logicalType':'decimal','precision':2,'scale':5}")]
    [InlineData("{'type':'fixed','name':'Empty','size':0}")]
    [InlineData("{'type':'array','items':'int','default':[]}")]
    [InlineData("{'type':'error','name':'Größe','namespace':'db-1.x','doc':'😀\\n','fields':[]}")]
    [InlineData("{'type':'enum','name':'E','symbols':['a','A'],'default':'a','aliases':['D','x.E']}")]
    [InlineData("{'type':'record','name':'R','fields':[{'name':'a','type':'int'},{'name':'A','type':['R','null']}]}")]
    public void Parse_CanonicalText_KeepsIt(string text) =>
        Assert.Equal(AvroText.Json(text), AvroText.Parse(text).Text);

    [Theory]
    [InlineData("'type':['null','string'],'default':'second branch'")]
    [InlineData("'type':'double','default':'NaN'")]
    [InlineData("'type':'string','default':null")]
    [InlineData("'type':'long','default':9007199254740993,'order':'ignore','aliases':['b'],'logicalType':'date'")]
    [InlineData("'type':{'type':'enum','name':'E','symbols':['A']},'default':'not a symbol'")]
    [InlineData("'type':{'type':'int','connect.parameters':{'b':'1','a':'2'},'connect.default':0},'default':0")]
    public void Parse_FieldThatOtherRegistriesAccept_KeepsIt(string attributes) =>
        Parse_CanonicalText_KeepsIt(AvroText.Record($"{{'name':'a',{attributes}}}"));

    [Theory]
    [InlineData("", "not valid JSON")]
    [InlineData("string", "not valid JSON")]
    [InlineData("'int' 'int'", "not valid JSON")]
    [InlineData("5", "Expected a type")]
    [InlineData("'Missing'", "'Missing' is not defined")]
    [InlineData("{'type':['int']}", "\"type\"")]
    [InlineData("{'type':'array'}", "\"items\"")]
    [InlineData("{'type':'int','x':'\\ud800'}", "Unicode")]
    [InlineData("['int',{'type':'int','logicalType':'date'}]", "Duplicate")]
    [InlineData("[" + Fixed + ",'F']", "Duplicate")]
    [InlineData("['int',['long']]", "other unions")]
    [InlineData("{'type':'fixed','name':'F','size':-1}", "size")]
    [InlineData("{'type':'fixed','name':'int','size':1}", "primitive")]
    [InlineData("{'type':'enum','name':'E','symbols':['A','A']}", "Duplicate")]
    [InlineData("{'type':'enum','name':'E','symbols':['a-b']}", "not a valid name")]
    [InlineData("{'type':'enum','name':'E','symbols':['A'],'default':'B'}", "not found in symbols")]
    public void Parse_InvalidType_SaysWhy(string text, string reason) =>
        Assert.Contains(reason, Assert.Throws<SchemaException>(() => AvroText.Parse(text)).Message);

    [Theory]
    [InlineData("{'name':'a','type':'int'},{'name':'a','type':'long'}", "Duplicate")]
    [InlineData("{'name':'1a','type':'int'}", "not a valid name")]
    [InlineData("{'name':'a','type':'integer'}", "Field a: The type 'integer'")]
    [InlineData("{'name':'a','type':'int','order':'up'}", "order")]
    [InlineData("{'name':'a','type':{'type':'record','name':'R','fields':[]}}", "two different definitions")]
    public void Parse_InvalidField_SaysWhy(string fields, string reason) =>
        Parse_InvalidType_SaysWhy(AvroText.Record(fields), reason);

    [Fact]
    public void Text_SameSchemaFromOtherLibraries_IsJavas()
    {
        var java = AvroText.Json(
            "{'type':'record','name':'R','namespace':'n','doc':'d','fields':[{'name':'a','type':{'type':'fixed',"
            + "'name':'F','size':4,'logicalType':'decimal','precision':5,'scale':2}},"
            + "{'name':'b','type':['null','F','string'],'default':null}],'aliases':['Q']}");
        var python = """
            { 'name': 'n.R', 'aliases': ['n.Q'], 'doc': '\u0064', 'type': 'record', /* comment */ 'fields': [
              { 'type': { 'scale': 2, 'precision': 5, 'logicalType': 'decimal', 'name': 'F', 'namespace': 'n',
                          'type': 'fixed', 'size': 4 }, 'name': 'a', 'order': 'ascending' },
              { 'default': null, 'name': 'b', 'type': ['null', 'n.F', { 'type': 'string' }] } ] }
            """;

        Assert.Equal(java, AvroText.Parse(python).Text);
        Assert.Equal(java, AvroText.Parse(global::Avro.Schema.Parse(java).ToString()).Text);
    }

    [Fact]
    public void Parse_FileFromWindows_IgnoresTheByteOrderMark() =>
        Assert.Equal("\"int\"", AvroText.Parse("\uFEFF'int'\r\n").Text);

    [Fact]
    public void Text_NullNamespaceInsideAnother_KeepsTheTypesApart() =>
        Parse_CanonicalText_KeepsIt(
            "{'type':'record','name':'R','namespace':'n','fields':["
            + "{'name':'a','type':{'type':'fixed','name':'F','namespace':'','size':1}},{'name':'b','type':'F'},"
            + "{'name':'c','type':" + Fixed + "},{'name':'d','type':['.F','F']}]}");

    [Fact]
    public void NormalizedText_SortsCustomProperties() => Assert.Equal(
        AvroText.Json("{'type':'int','a':1,'b':{'x':[2,1],'y':2}}"),
        AvroText.Parse("{'b':{'y':2,'x':[2,1]},'type':'int','a':1}").NormalizedText);

    [Fact]
    public void Format_Resolved_InlinesEachReferenceOnce()
    {
        var user = "{'type':'record','name':'User','namespace':'b','fields':[{'name':'home','type':'a.Address'}]}";
        var inlined = user.Replace("'a.Address'", Address);
        var schema = AvroText.Parse("[ 'b.User', 'a.Address' ]", Address, user);

        Assert.Equal(AvroText.Json("['b.User','a.Address']"), schema.Text);
        Assert.Equal(AvroText.Json($"[{inlined},'a.Address']"), schema.Format("resolved"));
        Assert.Equal(schema.Text, schema.Format("other"));
        Assert.Equal(schema.Text, AvroText.Parse(schema.Text, Address, inlined).Text);
    }

    [Fact]
    public void Parse_AtAndBeyondTheLimits_AcceptsAndRefuses()
    {
        static string Nest(int depth) =>
            Enumerable.Range(0, depth).Aggregate("'int'", (items, _) => $"{{'type':'array','items':{items}}}");

        Parse_CanonicalText_KeepsIt(Nest(SchemaLimits.SchemaDepthMax));
        Parse_InvalidType_SaysWhy(Nest(SchemaLimits.SchemaDepthMax + 1), "depth");
        Parse_InvalidType_SaysWhy("'int'".PadRight(SchemaLimits.SchemaBytesMax + 1), "limit");
        Parse_InvalidType_SaysWhy(AvroText.Record("", new string('n', AvroName.LengthMax) + ".R"), "longer");
    }

    [Fact]
    public void LongChainOfDoublingTypes_TakesNeitherExponentialTimeNorTheStack()
    {
        var types = Enumerable.Range(1, 2_000).Select(at =>
            AvroText.Record($"{{'name':'a','type':'T{at - 1}'}},{{'name':'b','type':'T{at - 1}'}}", $"T{at}"));
        var reference = $"[{AvroText.Record("", "T0")},{string.Join(',', types)}]";
        var schema = AvroText.Parse("'T2000'", reference);

        Assert.Empty(schema.FindReadProblems(schema));
        Assert.Contains("deeper", schema.Validate([]));
        Assert.Contains("values", AvroText.Parse("'T60'", reference).Validate([]));
        Assert.Throws<SchemaException>(() => schema.Format("resolved"));
    }

    [Fact]
    public void Parse_LargeEnum_AllocatesLittlePerSymbol()
    {
        var symbols = string.Join(',', Enumerable.Range(0, 20_000).Select(index => $"'s{index}'"));
        var before = GC.GetAllocatedBytesForCurrentThread();

        AvroText.Parse($"{{'type':'enum','name':'E','symbols':[{symbols}]}}");

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 20_000 * 400);
    }
}
