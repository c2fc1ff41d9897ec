using ClusterLog.Simulation.Workload;

namespace ClusterLog.Simulation.Tests;

[Trait("Category", "Sweep")]
public sealed class SessionSimulationTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Run_UnderFaults_FreesExactlyWhatEndedSessionsHeld(ulong seed) =>
        Assert.Null(SessionWorkload.Run(seed, text: null).Violation);
}
