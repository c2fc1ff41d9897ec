using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Schemas.Tests.Formats.Avro;

public sealed class AvroResolutionTests
{
    private const string EnumAB = "{'type':'enum','name':'E','symbols':['A','B']}";
    private const string Fixed = "{'type':'fixed','name':'n.F','size':4}";
    private const string Money = "{'type':'bytes','logicalType':'decimal','precision':9,'scale':2}";

    [Fact]
    public void FindReadProblems_Primitives_AllowsOnlyPromotions()
    {
        string[] names = ["null", "boolean", "int", "long", "float", "double", "bytes", "string"];
        var allowed =
            from writer in names
            from reader in names
            where writer != reader && Problems($"'{writer}'", $"'{reader}'").Count == 0
            select $"{writer}>{reader}";

        Assert.Equal(
            "int>long int>float int>double long>float long>double float>double bytes>string string>bytes",
            string.Join(' ', allowed));
    }

    [Theory]
    [InlineData("'int'", "['null','long']", null)]
    [InlineData("['int','long']", "'double'", null)]
    [InlineData("['null','int']", "'int'", "writer's null cannot be read as int")]
    [InlineData("['null','int','string']", "['null','int']", "no branch for the writer's string")]
    [InlineData(EnumAB, "{'type':'enum','name':'E','symbols':['C','B','A']}", null)]
    [InlineData(EnumAB, "{'type':'enum','name':'E','symbols':['A']}", "lacks B")]
    [InlineData(EnumAB, "{'type':'enum','name':'E','symbols':['A'],'default':'A'}", null)]
    [InlineData(Fixed, "{'type':'fixed','name':'other.F','size':4}", null)]
    [InlineData(Fixed, "{'type':'fixed','name':'n.G','size':4}", "names differ")]
    [InlineData(Fixed, "['null',{'type':'fixed','name':'n.G','size':4,'aliases':['F']}]", null)]
    [InlineData(Fixed, "{'type':'fixed','name':'other.G','size':4,'aliases':['F']}", "names differ")]
    [InlineData(Fixed, "{'type':'fixed','name':'n.F','size':5}", "4 bytes")]
    [InlineData(Fixed, "[{'type':'fixed','name':'other.F','size':5}," + Fixed + "]", null)]
    [InlineData(Money, Money, null)]
    [InlineData(Money, "'bytes'", null)]
    [InlineData(Money, "{'type':'bytes','logicalType':'decimal','precision':9,'scale':3}", "scale 3")]
    [InlineData(Money, "{'type':'bytes','logicalType':'decimal','precision':10,'scale':2}", null)]
    [InlineData("{'type':'map','values':'int'}", "{'type':'map','values':'long'}", null)]
    [InlineData("{'type':'map','values':'int'}", "{'type':'array','items':'int'}", "map cannot be read as array")]
    public void FindReadProblems_Types_FollowsTheSpecification(string writer, string reader, string? reason)
    {
        var problems = Problems(writer, reader);
        if (reason is null)
        {
            Assert.Empty(problems);
        }
        else
        {
            Assert.Contains(reason, Assert.Single(problems));
        }
    }

    [Theory]
    [InlineData("", null)]
    [InlineData("{'name':'b','type':'int','default':1}", null)]
    [InlineData("{'name':'b','type':'int'}", "Field b: the writer lacks this field, and it has no default")]
    [InlineData("{'name':'b','type':" + EnumAB + ",'default':'C'}", "does not fit")]
    [InlineData("{'name':'b','type':'string','default':null}", "does not fit")]
    [InlineData("{'name':'b','type':'int','default':2147483648}", "does not fit")]
    [InlineData("{'name':'b','type':'R','default':{}}", "does not fit")]
    [InlineData("{'name':'b','type':'long','aliases':['a']}", null)]
    [InlineData("{'name':'b','type':'string','aliases':['a'],'default':''}", "Field b: the writer's int")]
    [InlineData("{'name':'more','type':{'type':'array','items':['null','R']}}", null)]
    [InlineData("{'name':'more','type':{'type':'array','items':'int'}}", "Field more[]: ")]
    public void FindReadProblems_Fields_FollowsTheSpecification(string readerFields, string? reason) =>
        FindReadProblems_Types_FollowsTheSpecification(
            AvroText.Record("{'name':'a','type':'int'},{'name':'more','type':{'type':'array','items':'R'}}"),
            AvroText.Record(readerFields),
            reason);

    [Fact]
    public void FindReadProblems_ManyProblems_ReturnsTheMaximum()
    {
        var fields = string.Join(',', Enumerable.Range(0, 50).Select(at => $"{{'name':'f{at}','type':'int'}}"));
        Assert.Equal(SchemaLimits.ProblemsMax, Problems(AvroText.Record(""), AvroText.Record(fields)).Count);
    }

    private static IReadOnlyList<string> Problems(string writer, string reader) =>
        AvroText.Parse(reader).FindReadProblems(AvroText.Parse(writer));
}
