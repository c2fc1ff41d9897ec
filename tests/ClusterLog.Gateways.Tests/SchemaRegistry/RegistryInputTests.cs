using System.Text;
using ClusterLog.Protocol.Schemas;
using ClusterLog.SchemaRegistry;
using ClusterLog.SchemaRegistry.Resources;
using ClusterLog.SchemaRegistry.Wire;

namespace ClusterLog.Gateways.Tests.SchemaRegistry;

public sealed class RegistryInputTests
{
    [Theory]
    [InlineData("/", "")]
    [InlineData("/subjects/a%2Fb%252F+/versions/?x=/y", "subjects|a/b%2F+|versions")]
    [InlineData("//subjects//versions", "subjects||versions")]
    [InlineData("http://registry:8081/config/..", "config|..")]
    [InlineData("http://registry", "")]
    public void Split_Target_DecodesEachSegmentOnce(string target, string expected) =>
        Assert.Equal(expected, string.Join('|', RegistryRoutes.Split(target)));

    [Theory]
    [InlineData("ruleSet", """{"domainRules":[{"name":"encrypt"}]}""", 42210)]
    [InlineData("schemaTagsToAdd", """[{"tags":["PII"]}]""", 42201)]
    [InlineData("schemaTagsToRemove", """[{"tags":["PII"]}]""", 42201)]
    [InlineData("propagateSchemaTags", "true", 42201)]
    [InlineData("schemaType", "\"THRIFT\"", 42201)]
    [InlineData("references", "[1]", 400)]
    [InlineData("id", "1.5", 400)]
    [InlineData("metadata", "[]", 400)]
    [InlineData("ruleSet", """{"domainRules":[],"migrationRules":null}""", null)]
    [InlineData("guid", "\"any\"", 400)]
    [InlineData("guid", "\"7b3c1c9e-54f0-1d6a-3e0b-9c41d2a6f801\"", null)]
    [InlineData("subject", "\"any\"", null)]
    public void SchemaBody_Field_IsAcceptedOrRefusedByName(string field, string value, int? code) =>
        AssertOutcome(field, code, () => SchemaBody.Parse(Bytes($$"""{"schema":"x","{{field}}":{{value}} }""")));

    [Theory]
    [InlineData("defaultRuleSet", """{"domainRules":[{"name":"encrypt"}]}""", 42210)]
    [InlineData("overrideRuleSet", """{"domainRules":[{"name":"encrypt"}]}""", 42210)]
    [InlineData("defaultMetadata", """{"properties":{"owner":"me"}}""", 42205)]
    [InlineData("overrideMetadata", """{"properties":{"owner":"me"}}""", 42205)]
    [InlineData("compatibilityGroup", "\"major\"", 42205)]
    [InlineData("validateFields", "true", 42205)]
    [InlineData("aliasForDeks", "\"other\"", 42205)]
    [InlineData("compatibilityGroup", "\"\"", null)]
    [InlineData("validateFields", "false", null)]
    [InlineData("validateRules", "true", null)]
    [InlineData("validateNewSchemas", "false", null)]
    [InlineData("compatibilityPolicy", "\"LENIENT\"", null)]
    public void Config_Field_IsAcceptedOrRefusedByName(string field, string value, int? code) =>
        AssertOutcome(field, code, () => ConfigResource.Parse(Bytes($$"""{"{{field}}":{{value}} }""")));

    [Fact]
    public void EnumText_Modes_HaveConfluentsNames() => Assert.Equal(
        "READWRITE READONLY READONLY_OVERRIDE IMPORT",
        string.Join(' ', Enum.GetValues<SchemaMode>().Select(EnumText.Of)));

    [Fact]
    public void Parse_DamagedInput_SucceedsOrFailsWithAClientError()
    {
        var valid = Bytes("""
            {"schema":"\ud83d\ude00","schemaType":"JSON","id":1,"metadata":{"a":"b"},"alias":"x","normalize":true,
             "ruleSet":{"a":""},"references":[{"name":"n","subject":"s","version":1}],"compatibility":"FULL"}
            """);
        for (var seed = 0; seed < 1000; seed++)
        {
            var (random, input) = (new Random(seed), valid.ToArray());
            var replacement = seed % 2 == 0 ? (byte)random.Next(256) : valid[random.Next(valid.Length)];
            input[random.Next(input.Length)] = replacement;
            Action[] parsers =
            [
                () => SchemaBody.Parse(input),
                () => ConfigResource.Parse(input),
                () => RegistryRoutes.Split(random.GetString("/:%2F?a", random.Next(12))),
            ];
            foreach (var error in parsers.Select(Record.Exception))
            {
                Assert.True(error is null or RegistryException { Status: 400 or 422 }, $"Seed {seed}: {error}");
            }
        }
    }

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private static void AssertOutcome(string field, int? code, Func<object> parse)
    {
        var error = (RegistryException?)Record.Exception(parse);

        Assert.Equal(code, error?.Code);
        Assert.True(error is null || error.Message.Contains($"'{field}'", StringComparison.Ordinal), error?.Message);
    }
}
