using ClusterLog.Replication.Foundation.Sockets;
using ClusterLog.Testing;

namespace ClusterLog.Broker.Tests.Foundation.Sockets;

public sealed class SocketFairnessTests
{
    [Theory]
    [InlineData(100, false, 3)]
    [InlineData(100, true, 0)]
    [InlineData(ReadThrottle.BytesMin, true, 3)]
    public void MustYield_AfterManyReads_IsTrueNowAndThenUnlessEachHasWaited(int bytes, bool takesLong, int expected)
    {
        var time = new ManualTimeProvider();
        var fairness = new SocketFairness(time);
        var yields = 0;
        for (var i = 0; i < 3 * SocketFairness.ReadsMax; i++)
        {
            fairness.BeginRead();
            time.Advance(takesLong ? 10 * SocketFairness.ReadTimeMax : TimeSpan.Zero);
            fairness.EndRead(bytes);
            yields += fairness.MustYield ? 1 : 0;

            // To handle what was read is no wait.
            time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.Equal(expected, yields);
    }
}
