using ClusterLog.Simulation.Workload;

namespace ClusterLog.Simulation.Tests;

[Trait("Category", "Sweep")]
public sealed class BackoffSimulationTests
{
    [Fact]
    public void Run_UnderFaults_RedeliversExpiredRecordsOnlyAfterTheirBackoff() =>
        Assert.Null(BackoffWorkload.Run(seed: 1, text: null).Violation);
}
