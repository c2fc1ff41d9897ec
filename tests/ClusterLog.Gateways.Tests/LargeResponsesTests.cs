using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Gateways.Tests;

public sealed class LargeResponsesTests
{
    private const int Large = 16 << 20;

    [Fact]
    public void Hold_BudgetIsFull_RefusesOnlyLargeResponsesUntilOneEnds()
    {
        var responses = new LargeResponses(bytesMax: Large + 1);
        using var first = responses.Open();
        using var second = responses.Open();
        using var third = responses.Open();
        first.Hold(Large);
        first.Hold(Large);
        second.Hold(Large);

        Assert.Equal(ErrorCode.TooManyRequests, Assert.Throws<ClusterLogException>(() => third.Hold(Large)).Code);
        Assert.True(third.TryHold(LargeResponses.SmallBytesMax));

        first.Dispose();
        Assert.True(third.TryHold(Large));
        Assert.False(first.TryHold(Large));
    }
}
