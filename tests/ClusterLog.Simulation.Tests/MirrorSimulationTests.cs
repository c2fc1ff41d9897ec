using ClusterLog.Simulation.Mirrors;

namespace ClusterLog.Simulation.Tests;

[Trait("Category", "Sweep")]
public sealed class MirrorSimulationTests
{
    [Fact]
    public void Run_UnderFaults_CopiesExactlyAndFences() =>
        Assert.Null(MirrorWorkload.Run(seed: 1, text: null).Violation);
}
