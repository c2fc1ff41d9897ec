using ClusterLog.Broker.Services.Authentication;
using ClusterLog.Replication.Foundation;
using ClusterLog.Testing;

namespace ClusterLog.Broker.Tests.Services.Authentication;

public class LoginThrottleTests
{
    [Fact]
    public void Check_FullBucket_RefusesThatNetworkUntilItLeaks()
    {
        var time = new ManualTimeProvider();
        var throttle = new LoginThrottle(2, time);
        throttle.Check("2001:db8::1", "alice", hasFailed: true);
        throttle.Check("2001:db8::1", "alice", hasFailed: false);
        throttle.Check("2001:db8::2", "alice", hasFailed: true);

        Assert.Equal(30_000, Assert.Throws<BrokerException>(() => throttle.Check("2001:db8::3", "alice", hasFailed: false)).RetryAfterMs);
        throttle.Check("192.0.2.1", "alice", hasFailed: false);
        time.Advance(TimeSpan.FromSeconds(30));
        throttle.Check("2001:db8::1", "alice", hasFailed: true);
        Assert.Throws<BrokerException>(() => throttle.Check("2001:db8::1", "alice", hasFailed: true));
    }
}
