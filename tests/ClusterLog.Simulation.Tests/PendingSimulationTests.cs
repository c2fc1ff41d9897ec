using ClusterLog.Simulation.Workload;

namespace ClusterLog.Simulation.Tests;

[Trait("Category", "Sweep")]
public sealed class PendingSimulationTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Run_UnderFaults_KeepsEachPendingRecordWithOneConsumer(ulong seed) =>
        Assert.Null(PendingWorkload.Run(seed, text: null).Violation);
}
