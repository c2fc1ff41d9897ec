using ClusterLog.Simulation.CommandLine;

namespace ClusterLog.Simulation.Tests;

public class TieredSimulationTests
{
    [Fact]
    [Trait("Category", "Sweep")]
    public void Run_TieredTopicsUnderFaults_KeepsEveryRecordAndRepeatsExactly()
    {
        var runs = Enumerable.Range(1, 4).Select(static seed => Cluster.RunTiered((ulong)seed, null)).ToArray();

        Assert.All(runs, static run => Assert.Null(run.Result.Violation));
        var offloaded = runs.First(static run => run.HasOffloaded).Result;
        Assert.Equal(offloaded.Hash, Cluster.RunTiered(offloaded.Seed, null).Result.Hash);
    }
}
