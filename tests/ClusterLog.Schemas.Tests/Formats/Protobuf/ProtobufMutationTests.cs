using System.Text.RegularExpressions;

namespace ClusterLog.Schemas.Tests.Formats.Protobuf;

/// <summary>Damaged input either works or gives a <see cref="SchemaException"/>.</summary>
public partial class ProtobufMutationTests
{
    private const int Seeds = 300;

    [Theory]
    [InlineData(Protos.Order)]
    [InlineData(Protos.Legacy)]
    [InlineData(Protos.Edition)]
    public void Parse_MutatedText_IsStableOrRefused(string text)
    {
        var words = Words().Matches(text).Select(match => match.Value).ToArray();

        ForEachSeed(random => CheckStable(string.Join(' ', Mutate(words, random, () => random.GetItems(words, 1)[0]))));
    }

    [Theory]
    [InlineData(Protos.Order)]
    [InlineData(Protos.Legacy)]
    [InlineData(Protos.Edition)]
    public void Parse_MutatedDescriptor_IsStableOrRefused(string text)
    {
        var bytes = Protos.Parse(text).Serialized().ToByteArray();

        ForEachSeed(random => CheckStable(Convert.ToBase64String(Mutate(bytes, random))));
    }

    [Fact]
    public void Decode_MutatedPayload_AgreesWithValidateAndEncode()
    {
        var schema = Protos.Parse(Protos.Order);
        var payload = schema.ToPayload("""
            {"orderId":5,"lines":{"1":{"sku":"a"}},"deltas":[1,-300],"card":"c","weight":2,"at":"2026-01-01T00:00:00Z",
             "ttl":"-1.5s","extra":{"@type":"/shop.Order","small":1},"free":{"a":[1,null,"x"]},"count":1,"mask":"aB"}
            """);

        ForEachSeed(random =>
        {
            var mutated = Mutate(payload, random);
            if (schema.Validate(mutated) is not null)
            {
                Assert.Throws<SchemaException>(() => schema.ToJson(mutated));
                return;
            }

            var json = schema.ToJson(mutated);
            if (mutated[0] == 0)
            {
                Protos.AssertSameJson(json, schema.ToJson(schema.ToPayload(json)));
            }
        });
    }

    private static void CheckStable(string text)
    {
        ParsedSchema? schema = null;
        if (Record.Exception(() => schema = Protos.Parse(text)) is { } refusal)
        {
            Assert.True(refusal is SchemaException, refusal.ToString());
            return;
        }

        var again = Protos.Parse(schema!.Format("serialized"));
        Assert.Equal(schema.Text, again.Text);
        Assert.Equal(schema.NormalizedText, Protos.Parse(schema.NormalizedText).NormalizedText);
        Assert.Empty(schema.FindReadProblems(again));
    }

    private static void ForEachSeed(Action<Random> check)
    {
        for (var seed = 0; seed < Seeds; seed++)
        {
            var failure = Record.Exception(() => check(new Random(seed)));
            Assert.True(failure is null, $"Seed {seed}: {failure}");
        }
    }

    private static byte[] Mutate(byte[] bytes, Random random) =>
        Mutate(bytes, random, () => (byte)random.Next(random.Next(2) == 0 ? 20 : 256));

    private static T[] Mutate<T>(T[] items, Random random, Func<T> create)
    {
        var at = random.Next(items.Length);
        return random.Next(8) switch
        {
            0 => items[..at],
            1 => [.. items[..at], create(), .. items[at..]],
            2 => [.. items[..at], .. items[(at + 1)..]],
            _ => [.. items[..at], create(), .. items[(at + 1)..]],
        };
    }

    [GeneratedRegex("""
        "(\\.|[^"])*"|[\w.-]+|\S
        """)]
    private static partial Regex Words();
}
