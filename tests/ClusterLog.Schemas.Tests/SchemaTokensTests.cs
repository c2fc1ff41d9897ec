using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Schemas.Tests;

public sealed class SchemaTokensTests
{
    [Theory]
    [InlineData(SchemaFormat.Avro, "[/* a */", "{},", 150_000)]
    [InlineData(SchemaFormat.Json, "\uFEFF[", "{},", 60_000)]
    [InlineData(SchemaFormat.Protobuf, "", "message M {}", 30_000)]
    [InlineData(SchemaFormat.Protobuf, "", "IgAiACIA", 6_000)]
    public void Check_TooManyTogetherWithReferences_Throws(SchemaFormat format, string start, string part, int count)
    {
        var text = start + string.Concat(Enumerable.Repeat(part, count));

        SchemaTokens.Check(format, [text]);

        var error = Assert.Throws<SchemaException>(() => SchemaTokens.Check(format, [text, text]));
        Assert.Contains("tokens", error.Message);
    }
}
