using Avro;
using ClusterLog.Schemas.Formats.Avro;

namespace ClusterLog.Schemas.Tests.Formats.Avro;

public sealed class AvroPropertyTests
{
    private const int Seeds = 400;

    [Fact]
    public void FindReadProblems_EvolutionJudgedCompatible_DecodesEveryValue()
    {
        var (compatible, incompatible, confirmed) = (0, 0, 0);
        ForEachSeed(random =>
        {
            var schemas = new RandomAvroSchemas(random, logicalTypes: false);
            var first = schemas.Create();
            var (before, after) = (first.ToJsonString(), schemas.Evolve(first).ToJsonString());
            if (TryParse(after) is null)
            {
                return;
            }

            foreach (var (writer, reader) in new[] { (before, after), (after, before) })
            {
                var (from, to, data) = (Schema.Parse(writer), Schema.Parse(reader), new RandomAvroData(random));
                var decodes = Enumerable.Range(0, 12).All(_ => AvroSpecReader.CanRead(from, to, data.Write(from)));
                if (AvroSchema.Parse(reader, []).FindReadProblems(AvroSchema.Parse(writer, [])).Count == 0)
                {
                    Assert.True(decodes, $"Writer {writer}, reader {reader}");
                    compatible++;
                }
                else
                {
                    incompatible++;
                    confirmed += decodes ? 0 : 1;
                }
            }
        });

        // Both verdicts are common, and nearly every refusal is backed by a value that does not decode.
        TestContext.Current.TestOutputHelper!.WriteLine($"{compatible} yes, {incompatible} no, {confirmed} confirmed");
        Assert.InRange(compatible, Seeds / 2, Seeds * 3 / 2);
        Assert.InRange(confirmed, incompatible * 9 / 10, incompatible);
    }

    [Fact]
    public void DecodeThenEncode_DataFromApacheAvro_GivesTheSameBytes() => ForEachSeed(random =>
    {
        var (schema, writer) = Create(random);
        for (var round = 0; round < 8; round++)
        {
            var payload = new RandomAvroData(random).Write(writer);
            Assert.Equal(payload, AvroText.Encode(schema, AvroText.Decode(schema, payload)));
        }
    });

    [Fact]
    public void ValidateAndDecode_MutatedPayload_Agree() => ForEachSeed(random =>
    {
        var (schema, writer) = Create(random);
        var original = new RandomAvroData(random).Write(writer);
        for (var round = 0; round < 8; round++)
        {
            var payload = Mutate<byte>(random, original, [0, 1, 2, 3, 0x7F, 0x80, 0xFF]);
            if (schema.Validate(payload) is null)
            {
                var json = AvroText.Decode(schema, payload);
                Assert.Equal(json, AvroText.Decode(schema, AvroText.Encode(schema, json)));
            }
            else
            {
                Assert.Throws<SchemaException>(() => AvroText.Decode(schema, payload));
            }
        }
    });

    [Fact]
    public void Parse_MutatedText_IsRefusedOrHasAStableText() => ForEachSeed(random =>
    {
        string[] tokens = ["type", "name", "null", "int", "N0", ".N0", "a.N0", "default", "aliases", "namespace", ""];
        var text = new RandomAvroSchemas(random, logicalTypes: true).Create().ToJsonString();
        var words = text.Split('"');
        words[(random.Next(words.Length / 2) * 2) + 1] = tokens[random.Next(tokens.Length)];
        string[] mutants = [string.Join('"', words), new(Mutate(random, [.. text], [.. "[]{}\",:.\\-0a\ud800"]))];
        foreach (var schema in mutants.Select(TryParse).OfType<AvroSchema>())
        {
            Assert.Equal(schema.Text, AvroSchema.Parse(schema.Text, []).Text);
            Assert.Equal(schema.NormalizedText, AvroSchema.Parse(schema.NormalizedText, []).NormalizedText);
            Assert.Empty(schema.FindReadProblems(schema));
        }
    });

    private static void ForEachSeed(Action<Random> test)
    {
        for (var seed = 0; seed < Seeds; seed++)
        {
            var error = Record.Exception(() => test(new Random(seed)));
            Assert.True(error is null, $"Seed {seed}: {error}");
        }
    }

    /// <summary>The writer does not see the logical types, so it also writes values outside their ranges.</summary>
    private static (AvroSchema Schema, Schema Writer) Create(Random random)
    {
        var text = new RandomAvroSchemas(random, logicalTypes: true).Create().ToJsonString();
        return (AvroSchema.Parse(text, []), Schema.Parse(text.Replace("logicalType", "hidden")));
    }

    private static AvroSchema? TryParse(string text)
    {
        try
        {
            return AvroSchema.Parse(text, []);
        }
        catch (SchemaException)
        {
            return null;
        }
    }

    private static T[] Mutate<T>(Random random, T[] original, T[] alphabet)
    {
        var start = random.Next(original.Length + 1);
        var end = Math.Min(original.Length, start + random.Next(3));
        return [.. original[..start], .. random.GetItems(alphabet, random.Next(3)), .. original[end..]];
    }
}
