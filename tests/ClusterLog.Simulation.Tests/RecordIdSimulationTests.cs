using ClusterLog.Simulation.Workload;

namespace ClusterLog.Simulation.Tests;

public class RecordIdSimulationTests
{
    [Fact]
    [Trait("Category", "Sweep")]
    public void Run_HidesAndTrimsUnderFaults_KeepsTheInvariants() => Assert.All(
        Enumerable.Range(1, 3), static seed => Assert.Null(RecordIdWorkload.Run((ulong)seed, text: null).Violation));
}
