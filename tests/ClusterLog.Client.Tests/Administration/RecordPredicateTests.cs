using System.Text;
using System.Text.Json;
using ClusterLog.Client.Administration;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Filters;

namespace ClusterLog.Client.Tests.Administration;

public sealed class RecordPredicateTests
{
    private const string Json = """
        {"in":{"name":"other"},"name":"M\u00FCller","total":1.5e2,"paid":true,"note":null,"a b":[{"n":1},{"n":2}]}
        """;

    [Theory]
    [InlineData("value.name = 'Müller' AND key == 'k' AND region != 'us'", true)]
    [InlineData("value LIKE '%Müller%' AND header.region IN ('eu')", true)]
    [InlineData("value.total BETWEEN 100 AND 150 AND value.paid = TRUE", true)]
    [InlineData("value.\"a b\"[1].n = 2 AND value.in.name = 'other'", true)]
    [InlineData("value.note IS NULL AND value.name.x IS NULL AND key.x IS NULL AND value.\"a b\"[2] IS NULL", true)]
    [InlineData("value.name = 'other'", false)]
    [InlineData("NOT value.missing = 1", false)]
    public void Matches_ACondition_FollowsSql(string text, bool expected) =>
        Assert.Equal(expected, new RecordPredicate(text).Matches(RecordOf(Encoding.UTF8.GetBytes(Json))));

    [Theory]
    [InlineData("a.b = 1")]
    [InlineData("a = TRUE")]
    public void SubscriptionFilter_WithTheSyntaxOfSearches_IsStillRefused(string text) =>
        Assert.NotNull(RecordFilter.Refuse("", text));

    [Fact]
    public void Matches_WhenTheSchemaIsDenied_FailsUnlessItIsNotNeeded()
    {
        var record = RecordOf([0, 0, 0, 0, 1]) with { Value = new(ErrorCode.AccessDenied, "Denied.") };

        Assert.True(new RecordPredicate("key = 'k'").Matches(record));
        Assert.Throws<ClusterLogException>(() => new RecordPredicate("value.a = 1").Matches(record));
    }

    [Fact]
    public void Matches_RandomTextsAndDamagedInput_FindsTheTextOrFailsClearly()
    {
        const string Alphabet = "aü日'\"\\+<\n.[]0 =";
        for (var seed = 0; seed < 2_000; seed++)
        {
            var random = new Random(seed);
            var text = random.GetString(Alphabet, random.Next(8));
            var json = JsonSerializer.SerializeToUtf8Bytes(new { x = text + "x", a = new[] { "-", text } });
            var predicate = new RecordPredicate($"value.a[1] = '{text.Replace("'", "''", StringComparison.Ordinal)}'");
            Assert.True(predicate.Matches(RecordOf(json)), $"seed {seed}");

            json[random.Next(json.Length)] = (byte)random.Next(256);
            Assert.True(Record.Exception(() => predicate.Matches(RecordOf(json))) is null, $"seed {seed}");
            var error = Record.Exception(() => new RecordPredicate($"value{text} = 1").Matches(RecordOf(json)));
            Assert.True(error is null or FormatException, $"seed {seed}: {error}");
        }
    }

    private static DecodedRecord RecordOf(byte[] value) =>
        new(new(new("t", 0), default, default, "k"u8.ToArray(), value, [RecordHeader.Text("region", "eu")]));
}
