using System.Text;
using ClusterLog.Schemas.Formats.Json;
using static ClusterLog.Schemas.Tests.Formats.Json.JsonSchemas;

namespace ClusterLog.Schemas.Tests.Formats.Json;

public sealed class JsonSchemaPropertyTests
{
    private static readonly string[] Fragments =
    [
        "{", "}", "[", "]", "\"", ",", "\\", "#", "/", "~", "%", "(", "0", "-", "e999999999", "\\ud800", "\\u0000",
        "null", "{}", "[]", "\"$ref\":\"#\",", "\"$id\":\"//:\",", "\"$ref\":\"#/properties\",", "\"$dynamicRef\":7,",
    ];

    [Fact]
    public void FindReadProblems_None_MeansThatTheReaderAcceptsTheWritersValues() => CheckPairs(0, 100);

    [Fact]
    [Trait("Category", "Sweep")]
    public void FindReadProblems_ManyMoreSeeds_HoldTheSameProperty() => CheckPairs(100, 1_000);

    [Fact]
    public void MutatedSchemasAndPayloads_AreAcceptedOrRefusedWithAReason()
    {
        var parsed = 0;
        for (var seed = 0; seed < 300; seed++)
        {
            var random = new Random(seed);
            var original = Quoted(new RandomJsonSchema(seed).Build());
            var text = Mutate(original, random);
            var payload = Encoding.UTF8.GetBytes(Mutate(Quoted(RandomJsonSchema.Value(random)), random));
            var unchanged = Parse(original);
            JsonSchemaDocument? schema = null;

            var refusal = Record.Exception(() => schema = JsonSchemaDocument.Parse(text, []));
            var failure = Record.Exception(() =>
                (unchanged.Validate(payload), schema?.Validate(payload), schema?.FindReadProblems(unchanged)));

            Assert.True(refusal is null or SchemaException, $"Seed {seed}: {text}: {refusal}");
            Assert.True(failure is null, $"Seed {seed}: {text}: {failure}");
            parsed += schema is null ? 0 : 1;
        }

        Assert.InRange(parsed, 30, 270);
    }

    private static void CheckPairs(int firstSeed, int count)
    {
        var proofs = 0;
        for (var seed = firstSeed; seed < firstSeed + count; seed++)
        {
            var before = Parse(new RandomJsonSchema(seed).Build());
            var after = Parse(new RandomJsonSchema(seed, editSeed: seed + 1).Build());
            Assert.True(before.FindReadProblems(Parse(before.NormalizedText)) is [], $"Seed {seed}: {before.Text}");
            if (before.Text != after.Text)
            {
                proofs += CheckPair(before, after, seed) + CheckPair(after, before, seed);
            }
        }

        Assert.True(proofs > count, $"Only {proofs} values were checked.");
    }

    /// <summary>Returns the number of values that both schemas had to accept.</summary>
    private static int CheckPair(JsonSchemaDocument writer, JsonSchemaDocument reader, int seed)
    {
        if (reader.FindReadProblems(writer).Count > 0)
        {
            return 0;
        }

        var random = new Random(seed);
        var values = Enumerable.Range(0, 60).Select(_ => RandomJsonSchema.Value(random)).Distinct();
        var written = values.Where(value => writer.Check(value) is null).ToList();
        foreach (var value in written)
        {
            if (reader.Check(value) is { } reason)
            {
                Assert.Fail($"Seed {seed}: {reason}\nValue: {value}\nWriter: {writer.Text}\nReader: {reader.Text}");
            }
        }

        return written.Count;
    }

    private static string Mutate(string text, Random random)
    {
        var at = random.Next(text.Length);
        return text.Remove(at, random.Next(2)).Insert(at, Fragments[random.Next(Fragments.Length)]);
    }
}
