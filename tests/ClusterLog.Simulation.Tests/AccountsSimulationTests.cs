using ClusterLog.Simulation.Workload;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Tests;

[Trait("Category", "Sweep")]
public class AccountsSimulationTests
{
    [Fact]
    public void Run_AccountChangesUnderFaults_AppliesEachOnce() => Assert.All(Enumerable.Range(1, 10), static seed =>
        Assert.Null(Simulator.Run((ulong)seed, plan: null, text: null, static world => new AccountsWorkload(world)).Violation));
}
