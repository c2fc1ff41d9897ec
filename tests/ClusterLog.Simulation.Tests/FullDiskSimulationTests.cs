using ClusterLog.Simulation.Workload;

namespace ClusterLog.Simulation.Tests;

public class FullDiskSimulationTests
{
    [Fact]
    public void Run_DisksFillAndBrokersRestart_SpaceCanBeFreed() => Assert.All(
        Enumerable.Range(1, 8), static seed => Assert.Null(FullDiskWorkload.Run((ulong)seed, text: null).Violation));
}
