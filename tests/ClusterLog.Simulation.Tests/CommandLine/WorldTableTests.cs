using ClusterLog.Simulation.CommandLine;
using ClusterLog.Simulation.Mutants;
using ClusterLog.Simulation.Upgrades;
using ClusterLog.Testing;

namespace ClusterLog.Simulation.Tests.CommandLine;

public sealed class WorldTableTests
{
    private const int SeedsPerRotation = 11;

    [Theory]
    [InlineData(1)]
    [InlineData(770_013)]
    public void Of_ConsecutiveSeeds_ReachEveryWorld(ulong first)
    {
        var reached = Enumerable.Range(0, SeedsPerRotation).SelectMany(i => WorldTable.Of(first + (ulong)i));

        Assert.Empty(WorldTable.All.Except(reached));
    }

    [Fact]
    public void Of_ManySeeds_GivesEveryWorldEachVariant()
    {
        // Worlds choose their variants by divisors of this.
        const int Variants = 120;
        ulong[] seeds = [.. Enumerable.Range(0, SeedsPerRotation * Variants).Select(static seed => (ulong)seed)];

        Assert.All(WorldTable.All, world => Assert.Equal(
            Variants, seeds.Where(seed => WorldTable.Of(seed).Contains(world)).DistinctBy(Variant).Count()));

        static ulong Variant(ulong seed) => seed % Variants;
    }

    [Fact]
    public void Find_WorldOfAMutant_Exists() => Assert.All(
        Mutant.FindAll(RepositoryRoot.Path), static mutant => WorldTable.Find(mutant.World ?? "main"));

    [Fact]
    public void All_EachWorld_IsInTheManual()
    {
        var manual = File.ReadAllText(Path.Combine(RepositoryRoot.Path, "docs", "internals", "simulator.md"));

        Assert.All(WorldTable.All, world => Assert.Contains($"| `{world.Name}` |", manual, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(13)]
    [InlineData(20)]
    [Trait("Category", "Sweep")]
    public void Run_MainWorldOfAnEarlierRelease_ReachesTheCurrentLevel(int level)
    {
        var seed = 1UL;
        while (Releases.DrawStartLevel(seed, Releases.Oldest) != level)
        {
            seed++;
        }

        var result = WorldTable.Find("main").Run(seed, text: null);

        Assert.Null(result.Violation);
        Assert.Equal((level, Releases.Current), (result.Statistics.StartLevel, result.Statistics.Level));
    }
}
