using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Metadata;

/// <summary>
/// Decides when cached metadata is void. The cache keeps the highest versions and terms, because brokers may lag; but after a
/// rebuild or a restore the lower ones are right. One thread at a time.
/// </summary>
internal sealed class ClusterContinuity(TimeProvider time)
{
    private long? _updatedAt;

    /// <summary>The cluster's unique id; 0 while it is unknown.</summary>
    public long ClusterId { get; private set; }

    /// <summary>Records a response. True if it replaces the cache instead of being merged into it.</summary>
    public bool Observe(WatchMetadataResponse response)
    {
        var isOtherCluster = ClusterId != 0 && response.ClusterUniqueId != 0 && ClusterId != response.ClusterUniqueId;

        // A broker catches up before it answers, so it does not lag behind what was cached before it started.
        var hasStartedSince = response.UptimeMs > 0
            && _updatedAt is { } updatedAt
            && response.UptimeMs < time.GetElapsedTime(updatedAt).TotalMilliseconds;
        var replaces = response.IsWhole && (isOtherCluster || hasStartedSince);
        _updatedAt = time.GetTimestamp();
        if (replaces || ClusterId == 0)
        {
            ClusterId = response.ClusterUniqueId;
        }

        return replaces;
    }
}
