using ClusterLog.Simulation.Workload;

namespace ClusterLog.Simulation.Tests;

[Trait("Category", "Sweep")]
public sealed class FullLinkSimulationTests
{
    [Fact]
    public void Run_OnFullLinks_KeepsLeadersAndCatchesUp() =>
        Assert.Null(FullLinkWorkload.Run(seed: 1, text: null).Violation);

    [Fact]
    public void Run_WhenABulkReadTakesItsTurnBesideASmallWrite_LetsTheSmallWritePass() =>
        Assert.Null(FullLinkWorkload.Run(seed: 8214702321076, text: null).Violation);

    [Fact]
    public void Run_WhenEchoesWaitBehindDataInBothDirections_KeepsLeaders() =>
        Assert.Null(FullLinkWorkload.Run(seed: 119212385275907, text: null).Violation);
}
