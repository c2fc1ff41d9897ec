using System.Text;
using ClusterLog.Links.Schemas;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Links.Tests.Schemas;

public sealed class RegistryJsonTests
{
    private const string Version = """
        {"subject":"s","version":2,"id":7,"guid":"00000000-0000-0000-0000-000000000001","schemaType":"PROTOBUF","ts":5,
        "references":[{"name":"n","subject":"r","version":1}],"metadata":{"a":1},"ruleSet":{"domainRules":[{}]},
        "schema":"text"}
        """;

    private static readonly string[] Fragments = ["null", "[]", "{}", "-1", "1e99", "\"\"", "\"\\ud800\"", "true", "["];

    [Fact]
    public void ReadVersion_KeepsEveryField()
    {
        var (version, hasRules) = RegistryJson.ReadVersion(Encoding.UTF8.GetBytes(Version));

        Assert.Equal(("s", 2, 7, true), (version.Subject, version.Version, version.Id, hasRules));
        Assert.Equal((SchemaFormat.Protobuf, "text"), (version.Schema.Format, version.Schema.Text));
        Assert.Equal([new("n", "r", 1)], version.Schema.References);
        Assert.Equal("""{"a":1}""", version.Schema.Metadata);
    }

    [Fact]
    public void Read_OfMutatedResponses_SucceedsOrThrowsInvalidData()
    {
        (string Text, Func<ReadOnlyMemory<byte>, object> Read)[] cases =
        [
            (Version, RegistryJson.ReadVersion),
            ("""["a","b"]""", RegistryJson.ReadSubjects),
            ("[1,2]", RegistryJson.ReadNumbers),
            ("""[{"subject":"s","version":2}]""", RegistryJson.ReadUses),
            ("""{"compatibilityLevel":"FULL_TRANSITIVE","normalize":true}""", RegistryJson.ReadConfig),
        ];
        for (var seed = 0; seed < 1_000; seed++)
        {
            var (random, (text, read)) = (new Random(seed), cases[seed % cases.Length]);

            // Replacing the text between two separators mostly keeps it valid JSON.
            var cuts = text.Index().Where(static one => ":,[]}".Contains(one.Item, StringComparison.Ordinal)).ToList();
            var cut = random.Next(cuts.Count - 1);
            var fragment = Fragments[random.Next(Fragments.Length)];
            var mutated = text[..(cuts[cut].Index + 1)] + fragment + text[cuts[cut + 1].Index..];
            var bytes = Encoding.UTF8.GetBytes(mutated);
            bytes[random.Next(bytes.Length)] ^= (byte)(random.Next(4) == 0 ? random.Next(256) : 0);

            var error = Record.Exception(() => read(bytes));

            Assert.True(error is null or InvalidDataException, $"Seed {seed}: {error}");
        }
    }
}
