using ClusterLog.Simulation.Recovery;

namespace ClusterLog.Simulation.Tests;

public class RecoverySimulationTests
{
    [Fact]
    [Trait("Category", "Sweep")]
    public void Run_LostMajorityAndPowerLossDuringRecovery_KeepsWhatTheSurvivorsHeld()
    {
        var interruptions = 0;
        foreach (var seed in Enumerable.Range(1, 20))
        {
            var run = RecoveryScript.Run((ulong)seed, text: null);
            Assert.True(run.Result.Violation is null, $"seed {seed}: {run.Result.Violation}");
            interruptions += run.Interruptions;
        }

        Assert.True(interruptions > 20, $"only {interruptions} recoveries were interrupted");
    }
}
