using ClusterLog.Simulation.Migration;

namespace ClusterLog.Simulation.Tests;

public class MigrationSimulationTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [Trait("Category", "Sweep")]
    public void Run_ProtocolChangesUnderFaults_KeepOneOwnerPerPartition(ulong seed) =>
        Assert.Null(MigrationWorkload.Run(seed, text: null).Violation);

    [Fact]
    [Trait("Category", "Sweep")]
    public void Run_PausesUnderFaults_LeaveMembersWithoutPartitions() =>
        Assert.Null(MigrationWorkload.RunWithPauses(seed: 1, text: null).Violation);
}
