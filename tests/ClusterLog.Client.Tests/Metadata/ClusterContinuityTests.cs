using ClusterLog.Client.Metadata;
using ClusterLog.Protocol.Messages;
using ClusterLog.Testing;

namespace ClusterLog.Client.Tests.Metadata;

public sealed class ClusterContinuityTests
{
    [Theory]
    [InlineData(7, 60_000, false)] // Another broker, which may lag.
    [InlineData(0, 0, false)] // An earlier broker version.
    [InlineData(7, 5_000, true)] // Restarted, perhaps from a backup.
    [InlineData(0, 5_000, true)] // Rebuilt, and without an id yet.
    [InlineData(8, 60_000, true)] // Another cluster behind the same address.
    public void Observe_TenSecondsLater_ReplacesTheCacheOnlyIfTheBrokerCannotBeLagging(long clusterId, long uptimeMs, bool expected)
    {
        var time = new ManualTimeProvider();
        var continuity = new ClusterContinuity(time);
        var first = new WatchMetadataResponse(1, 1, true, new("test", 1, 1, [], [])) { ClusterUniqueId = 7, UptimeMs = 1 };
        Assert.False(continuity.Observe(first));

        time.Advance(TimeSpan.FromSeconds(10));

        Assert.Equal(expected, continuity.Observe(first with { Source = 2, ClusterUniqueId = clusterId, UptimeMs = uptimeMs }));
    }
}
