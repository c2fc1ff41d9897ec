using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Tests.Output;

public sealed class LineDiffTests
{
    [Fact]
    public void Compare_RandomTexts_RebuildsBothWithTheFewestEdits()
    {
        for (var seed = 0; seed < 2_000; seed++)
        {
            var random = new Random(seed);
            string[] Draw() => random.GetItems<string>(["a", "b", "c"], random.Next(9));
            var (before, after) = (Draw(), Draw());

            var lines = LineDiff.Compare(before, after);

            Assert.True(before.SequenceEqual(Without('+', lines)), $"Seed {seed}");
            Assert.True(after.SequenceEqual(Without('-', lines)), $"Seed {seed}");
            Assert.True(lines.Count(line => line.Mark == ' ') == CountCommon(before, after), $"Seed {seed}");
        }
    }

    [Fact]
    public void Compare_TooManyEdits_ReplacesTheMiddle()
    {
        string[] Lines(string prefix) => ["{", .. Enumerable.Range(0, LineDiff.EditsMax).Select(i => prefix + i), "}"];

        var lines = LineDiff.Compare(Lines("a"), Lines("b"));

        Assert.Equal(Lines("a"), Without('+', lines));
        Assert.Equal(Lines("b"), Without('-', lines));
    }

    [Fact]
    public void Changes_OfSchemas_ShowContextAndReferences()
    {
        var before = new SchemaDefinition(SchemaFormat.Json, """{"enum":[1,2,3,4,5,"é"]}""");
        var after = before with { References = [SchemaWords.FindReference("a.json=b:c=\e:2")!] };

        Assert.Empty(SchemaText.Changes(before, before));
        Assert.Equal(
            ["@7 unchanged lines", "     \"é\"", "   ]", " }", @"+reference a.json=b:c=\u001b:2"],
            SchemaText.Changes(before, after).Select(line => line.Mark + line.Text));
    }

    private static IEnumerable<string> Without(char mark, List<DiffLine> lines) =>
        lines.Where(line => line.Mark != mark).Select(line => line.Text);

    private static int CountCommon(ReadOnlySpan<string> left, ReadOnlySpan<string> right) =>
        left.IsEmpty || right.IsEmpty ? 0
        : left[0] == right[0] ? 1 + CountCommon(left[1..], right[1..])
        : Math.Max(CountCommon(left[1..], right), CountCommon(left, right[1..]));
}
