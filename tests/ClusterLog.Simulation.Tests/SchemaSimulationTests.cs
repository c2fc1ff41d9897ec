using ClusterLog.Simulation.Workload;

namespace ClusterLog.Simulation.Tests;

public class SchemaSimulationTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [Trait("Category", "Sweep")]
    public void Run_RacingRegistrationsUnderFaults_GiveOneIdPerSchema(ulong seed) =>
        Assert.Null(SchemaWorkload.Run(seed, text: null).Violation);
}
