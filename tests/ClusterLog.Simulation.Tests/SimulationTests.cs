using ClusterLog.Simulation.CommandLine;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Tests;

/// <summary>Whole simulations. The command line runs many more; these hold that it can be relied on.</summary>
public class SimulationTests
{
    [Fact]
    [Trait("Category", "Sweep")]
    public void Run_FixedSeeds_KeepEveryPromise() => Parallel.For(11, 51, seed => AssertKept(Run((ulong)seed)));

    [Fact]
    [Trait("Category", "Sweep")]
    public void Run_SameSeedTwice_GivesTheSameHash()
    {
        Parallel.For(1, 11, seed =>
        {
            var first = Run((ulong)seed);
            AssertKept(first);
            Assert.Equal(first.Hash, Run((ulong)seed).Hash);
        });
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public void Run_FreshSeeds_KeepEveryPromise()
    {
        var first = (ulong)Random.Shared.NextInt64(1L << 32, 1L << 48);
        Parallel.For(0, 10, i => AssertKept(Run(first + (ulong)i)));
    }

    private static SimulationResult Run(ulong seed) => Cluster.Run(seed, null);

    private static void AssertKept(SimulationResult result) => Assert.True(
        result.Violation is null,
        $"Seed {result.Seed}: {result.Violation}. Replay it with: {Report.ReplayCommand(result)}");
}
