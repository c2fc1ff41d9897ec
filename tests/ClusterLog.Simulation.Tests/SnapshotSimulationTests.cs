using ClusterLog.Simulation.Snapshots;

namespace ClusterLog.Simulation.Tests;

public sealed class SnapshotSimulationTests
{
    [Fact]
    [Trait("Category", "Sweep")]
    public void Run_SeeksAndRetiresUnderFaults_KeepsTheInvariants() =>
        Assert.Null(SnapshotWorkload.Run(seed: 1, text: null).Violation);
}
