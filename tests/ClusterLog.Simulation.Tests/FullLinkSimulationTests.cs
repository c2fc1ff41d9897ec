using ClusterLog.Simulation.Workload;

namespace ClusterLog.Simulation.Tests;

[Trait("Category", "Sweep")]
public sealed class FullLinkSimulationTests
{
    [Fact]
    public void Run_OnFullLinks_KeepsLeadersAndCatchesUp() =>
        Assert.Null(FullLinkWorkload.Run(seed: 1, text: null).Violation);
}
