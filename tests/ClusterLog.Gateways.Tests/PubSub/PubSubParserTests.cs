using System.Text;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Filters;
using ClusterLog.PubSub.Filters;
using ClusterLog.PubSub.Wire;
using Grpc.Core;
using Attributes = System.Collections.Generic.Dictionary<string, string>;

namespace ClusterLog.Gateways.Tests.PubSub;

public sealed class PubSubParserTests
{
    private const string Alphabet = "()\"'\\:.,=!- ANDORTux07é\0_%attributes";

    private static readonly string[] Keys = ["a", "b-c", "AND", "x.y/\"z"];
    private static readonly string[] Values = ["", "1", "1.0", "eu", "eu-west", "%", "_u", "it's!", "é\\", "!="];

    [Theory]
    [InlineData("attributes.a != \"1\"", true)]
    [InlineData("NOT attributes.a = \"1\"", true)]
    [InlineData("-hasPrefix(attributes.a, \"\")", true)]
    [InlineData("attributes:a OR attributes.b = \"\\u307F\\x41\\101\\n\"", true)]
    [InlineData("hasPrefix(attributes.b, \"_\")", false)]
    [InlineData("NOT (attributes:b AND NOT attributes:a)", false)]
    public void Translate_ForAMessageWithoutA_IsTwoValued(string filter, bool matches) =>
        Assert.Equal(matches, Matches(filter, new() { ["b"] = "みAA\n" }));

    [Theory]
    [InlineData("attributes:a AND attributes:b OR attributes:c")]
    [InlineData("attributes:a and attributes:b")]
    [InlineData("attributes.a = 1")]
    [InlineData("attributes.a > \"1\"")]
    [InlineData("attributes.a = \"\\ud800\"")]
    [InlineData("attributes.a = \"open")]
    [InlineData("attributes:\"\"")]
    [InlineData("data = \"x\"")]
    public void Translate_InvalidFilter_IsAnInvalidArgument(string filter) => Assert.Equal(
        StatusCode.InvalidArgument,
        Assert.Throws<RpcException>(() => FilterTranslator.Translate(filter, "")).StatusCode);

    [Fact]
    public void Translate_DeepestFilters_FitTheNativeLimits()
    {
        var alternating = Enumerable.Range(0, 13).Aggregate(
            "attributes:a", static (inner, _) => $"attributes:a OR-({inner})");
        Assert.True(Matches(alternating, new() { ["a"] = "" }));
        Assert.True(Matches($"{new string('-', 243)}attributes:a", []));
    }

    [Theory]
    [InlineData(1)]
    public void Translate_RandomFilters_AgreeWithAModel(int seed)
    {
        var random = new Random(seed);
        for (var i = 0; i < 2_000; i++)
        {
            var (filter, model) = Generate(random, depth: 2);
            var attributes = Keys.Where(_ => random.Next(3) > 0).ToDictionary(
                static key => key, _ => Pick(random, Values));
            Assert.True(
                Encoding.UTF8.GetByteCount(filter) > 256 || model(attributes) == Matches(filter, attributes),
                $"Seed {seed}: {filter} for {string.Join(' ', attributes)}");
        }
    }

    [Fact]
    public void Parsers_MutatedInput_FailCleanlyOrRoundTrip() => Mutate(seed: 1, count: 2_000);

    /// <summary>Exceptions make this slow, so the full count runs only on request.</summary>
    [Fact]
    [Trait("Category", "Sweep")]
    public void Parsers_ManyMutations_FailCleanlyOrRoundTrip() => Mutate(
        seed: 2,
        int.TryParse(Environment.GetEnvironmentVariable("CLUSTERLOG_MUTATIONS"), out var count) ? count : 20_000);

    private static void Mutate(int seed, int count)
    {
        var (random, accepted) = (new Random(seed), 0);
        for (var i = 0; i < count; i++)
        {
            var filter = Mutate(random, Generate(random, depth: 2).Text);
            var id = new AckId(random.Next(), random.Next(), 3, random.NextInt64(), 1 + random.NextInt64(1L << 53), 7);
            var (text, before) = (Mutate(random, id.ToString()), GC.GetAllocatedBytesForCurrentThread());
            Assert.Equal(id, AckId.Parse(id.ToString()));
            Assert.True(AckId.Parse(text) is not { } parsed || parsed.ToString() == text, $"Seed {seed}: {text}");
            try
            {
                Assert.True(
                    RecordFilter.Refuse("", FilterTranslator.Translate(filter, "")) is null, $"Seed {seed}: {filter}");
                accepted++;
            }
            catch (RpcException error)
            {
                Assert.Equal(StatusCode.InvalidArgument, error.StatusCode);
            }

            Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1 << 20);
        }

        Assert.InRange(accepted, 1, count - 1);
    }

    private static string Mutate(Random random, string text)
    {
        var at = random.Next(text.Length);
        var inserted = new string(Alphabet[random.Next(Alphabet.Length)], random.Next(50) == 0 ? 200 : random.Next(2));
        return text[..at] + inserted + text[Math.Min(text.Length, at + random.Next(3))..];
    }

    private static (string Text, Func<Attributes, bool> Model) Generate(Random random, int depth)
    {
        var (key, value) = (Pick(random, Keys), Pick(random, Values));
        var name = key.Contains('.', StringComparison.Ordinal) ? Quote(key) : key;
        switch (random.Next(depth > 0 ? 8 : 4))
        {
            case 0:
                return ($"attributes:{name}", all => all.ContainsKey(key));
            case 1:
                return ($"attributes.{name} = {Quote(value)}", all => all.GetValueOrDefault(key) == value);
            case 2:
                return ($"attributes.{name}!={Quote(value)}", all => all.GetValueOrDefault(key) != value);
            case 3:
                return (
                    $"hasPrefix(attributes.{name}, {Quote(value)})",
                    all => all.GetValueOrDefault(key)?.StartsWith(value, StringComparison.Ordinal) == true);
        }

        var (left, right) = (Generate(random, depth - 1), Generate(random, depth - 1));
        return random.Next(4) switch
        {
            0 => ($"({left.Text} AND {right.Text})", all => left.Model(all) && right.Model(all)),
            1 => ($"({left.Text} OR {right.Text})", all => left.Model(all) || right.Model(all)),
            var sign => ($"{(sign == 2 ? "NOT " : "-")}{left.Text}", all => !left.Model(all)),
        };
    }

    private static string Pick(Random random, string[] texts) => texts[random.Next(texts.Length)];

    private static string Quote(string text) =>
        $"\"{string.Concat(text.Select(static c => c is '"' or '\\' ? $"\\{c}" : $"{c}"))}\"";

    private static bool Matches(string filter, Attributes attributes)
    {
        var native = FilterParser.Parse(ForeignSyntax.ToSqlOperators(FilterTranslator.Translate(filter, "")));
        return native.Evaluate(
            [.. attributes.Select(static one => new RecordHeader(one.Key, Encoding.UTF8.GetBytes(one.Value)))]) == true;
    }
}
