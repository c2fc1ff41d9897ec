using ClusterLog.Simulation.Workload;

namespace ClusterLog.Simulation.Tests;

[Trait("Category", "Sweep")]
public sealed class RedriveSimulationTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Run_UnderFaults_LosesNoLetter(ulong seed) =>
        Assert.Null(RedriveWorkload.Run(seed, text: null).Violation);
}
