using ClusterLog.Simulation.Mutants;
using ClusterLog.Testing;

namespace ClusterLog.Simulation.Tests.Mutants;

public sealed class MutantTests
{
    /// <summary>Of the 28 faults that other systems had; the last is of queues.</summary>
    private const int FaultsMin = 20;

    [Fact]
    public void Patches_EachAppliesToTheSources()
    {
        var sources = new MutantSources(RepositoryRoot.Path);
        Assert.All(Mutant.FindAll(RepositoryRoot.Path), mutant => Assert.NotEmpty(sources.Edit(mutant)));
    }

    [Fact]
    public void Apply_WithOtherCommentsAndIndentation_StillMatches()
    {
        var hunk = new MutantHunk("p", [" a();", " // Old wording.", "-b();", "+c();"]);
        var (path, lines) = hunk.Apply(new Dictionary<string, string[]>
        {
            ["x"] = ["b();"],
            ["y"] = ["{", "    a();", "", "    // New wording.", "    b();", "}"],
        });
        Assert.Equal(("y", "{a();c();}"), (path, string.Concat(lines)));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void Apply_WithoutExactlyOneMatch_Throws(int matches)
    {
        var files = new Dictionary<string, string[]> { ["x"] = [.. Enumerable.Repeat("a();", matches)] };
        var error = Assert.Throws<MutantException>(() => new MutantHunk("p", ["-a();"]).Apply(files));
        Assert.Contains($"{matches} times", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Patches_TogetherBringBackAtLeastTwentyFaults()
    {
        var faults = Mutant.FindAll(RepositoryRoot.Path)
            .SelectMany(mutant => mutant.Faults.Split(',', StringSplitOptions.TrimEntries))
            .ToHashSet();

        Assert.True(faults.Count >= FaultsMin, $"Only {faults.Count} faults: {string.Join(' ', faults)}");
        Assert.All(faults, fault => Assert.InRange(int.Parse(fault, System.Globalization.CultureInfo.InvariantCulture), 1, 28));
    }

    [Fact]
    public void Read_HeaderOverSeveralLines_IsJoined()
    {
        using var file = new TemporaryFile("Fault: 6, 7\nBreaks: one\n  and two\nInvariant: three\n@@ x\n");

        var mutant = Mutant.Read(file.Path);

        Assert.Equal(("6, 7", "one and two", "three"), (mutant.Faults, mutant.Breaks, mutant.Invariant));
    }

    [Fact]
    public void Read_HeaderWithoutAField_NamesIt()
    {
        using var file = new TemporaryFile("Fault: 6\nBreaks: one\n@@ x\nInvariant: too late\n");

        var exception = Assert.Throws<InvalidDataException>(() => Mutant.Read(file.Path));

        Assert.Contains("Invariant:", exception.Message, StringComparison.Ordinal);
    }
}
