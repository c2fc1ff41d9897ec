using ClusterLog.Simulation.Sites;

namespace ClusterLog.Simulation.Tests;

[Trait("Category", "Sweep")]
public sealed class SitesSimulationTests
{
    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    [InlineData(24)]
    public void Run_Twice_KeepsTheInvariantsAndReplaysExactly(ulong seed)
    {
        var first = SitesWorld.Run(seed, text: null);
        var traced = SitesWorld.Run(seed, TextWriter.Null);

        Assert.Null(first.Violation);
        Assert.True(first.Statistics.WorkDone > 0 && first.Statistics.Transactions > 0);
        Assert.Equal(first.Hash, traced.Hash);
    }
}
