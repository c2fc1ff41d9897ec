using ClusterLog.Simulation.Workload;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Tests;

public class ShareGroupSimulationTests
{
    [Fact]
    [Trait("Category", "Sweep")]
    public void Run_HeartbeatsUnderFaults_KeepMembershipAndType() => Assert.All(Enumerable.Range(1, 5), static seed =>
        Assert.Null(Simulator.Run((ulong)seed, plan: null, text: null, static world => new ShareGroupWorkload(world))
            .Violation));
}
