using ClusterLog.Protocol.Tracking;

namespace ClusterLog.Protocol.Tests.Tracking;

public sealed class CallerSharesTests
{
    [Fact]
    public void Add_WhileOtherCallersComeAndGo_LosesNoBytesAndForgetsIdleCallers()
    {
        var shares = new CallerShares();
        shares.Add("holder", 7);
        Parallel.For(0, 4, thread =>
        {
            for (var i = 0; i < 50_000; i++)
            {
                var owner = i % 2 == 0 ? $"{thread}" : $"{thread}/{i}";
                shares.Add(owner, 3);
                Assert.Equal(3, shares.HeldBy(owner));
                shares.Add(owner, -3);
            }
        });

        Assert.Equal(7, shares.HeldBy("holder"));
        Assert.Equal("holder", shares.FindDominant(bytesMax: 4));
        Assert.InRange(shares.Count, 1, 128);
    }
}
