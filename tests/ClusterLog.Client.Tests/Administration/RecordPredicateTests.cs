using System.Numerics;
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
    [InlineData("a = 1e30")]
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

    [Theory]
    [InlineData("1e30", "> 100")]
    [InlineData("-1E+400", "< -1e399")]
    [InlineData("1e-40", "> 0")]
    [InlineData("-0.0e7", "= 0")]
    [InlineData("123456789012345678901234567890123", "> 123456789012345678901234567890122")]
    [InlineData("0.10000000000000000000000000000000001", "> .1")]
    [InlineData("1e99999999999999999999", "> 9e99999999999999999998")]
    [InlineData("\"+012.\"", "IN (1, 1.2e1)")]
    public void Matches_ANumberOfAnySize_ComparesExactly(string number, string test) =>
        Assert.True(Matches(number, $"value.n {test}"));

    [Theory]
    [InlineData("\"\"")]
    [InlineData("\".\"")]
    [InlineData("\"1e\"")]
    [InlineData("\"1.2.3\"")]
    [InlineData("\"--1\"")]
    [InlineData("true")]
    public void Matches_NoNumber_IsUnknown(string json) => Assert.False(Matches(json, "value.n = 1 OR value.n <> 1"));

    [Fact]
    public void Matches_AnExponentLongerThanAnyCondition_StillCompares()
    {
        var (inRecord, inCondition) = (new string('1', 100_000), new string('9', 4_000));

        Assert.True(Matches($"1e{inRecord}", $"value.n > 1e{inCondition}"));
        Assert.True(Matches($"1e-{inRecord}", $"value.n > 0 AND value.n < 1e-{inCondition}"));
    }

    [Fact]
    public void Matches_RandomNumbers_AgreesWithIntegerArithmetic()
    {
        for (var seed = 0; seed < 3_000; seed++)
        {
            // Both numbers are multiples of one power of ten. Most are equal or neighbors, where rounding would show.
            var random = new Random(seed);
            var scale = random.Next(-400, 400);
            var left = RandomInteger(random);
            var right = random.Next(4) == 0 ? RandomInteger(random) : left + random.Next(-1, 2);
            var (stored, literal) = (Spell(left, scale, random), Spell(right, scale, random));

            var found = (Has("<"), Has("="), Has(">"));

            Assert.True(found == (left < right, left == right, left > right), $"seed {seed}: {stored} and {literal}");

            bool Has(string sign) => Matches(stored, $"value.n {sign} {literal}");
        }
    }

    private static BigInteger RandomInteger(Random random)
    {
        var bytes = new byte[random.Next(30)];
        random.NextBytes(bytes);
        return new BigInteger(bytes) * BigInteger.Pow(10, random.Next(3));
    }

    /// <summary>One of the many ways in which JSON writes <paramref name="units"/> times 10 to the scale.</summary>
    private static string Spell(BigInteger units, int scale, Random random)
    {
        var decimals = random.Next(80);
        var digits = $"{BigInteger.Abs(units)}".PadLeft(decimals + 1, '0');
        var fraction = digits[(digits.Length - decimals)..] + new string('0', random.Next(3));
        var sign = units.Sign < 0 ? "-" : "";
        var point = fraction.Length > 0 ? "." : "";
        return FormattableString.Invariant(
            $"{sign}{digits[..(digits.Length - decimals)]}{point}{fraction}{"eE"[random.Next(2)]}{scale + decimals}");
    }

    private static bool Matches(string json, string condition) =>
        new RecordPredicate(condition).Matches(RecordOf(Encoding.UTF8.GetBytes($"{{\"n\":{json}}}")));

    private static DecodedRecord RecordOf(byte[] value) =>
        new(new(new("t", 0), default, default, "k"u8.ToArray(), value, [RecordHeader.Text("region", "eu")]));
}
