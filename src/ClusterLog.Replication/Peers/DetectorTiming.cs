using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Replication.Peers;

/// <summary>The intervals that a <see cref="PeerFailureDetector"/> works with.</summary>
/// <param name="CheckInterval">How often this broker checks.</param>
/// <param name="PingInterval">The longest gap that a healthy peer leaves.</param>
/// <param name="SilenceMin">A shorter silence is never suspicious.</param>
internal readonly record struct DetectorTiming(TimeSpan CheckInterval, TimeSpan PingInterval, TimeSpan SilenceMin)
{
    // Older brokers ping after 500 ms without traffic, on a timer of 250 ms.
    private static readonly TimeSpan LegacyPingInterval = TimeSpan.FromMilliseconds(750);

    /// <summary>The timing for a peer that supports these feature levels.</summary>
    public static DetectorTiming For(PeerOptions options, FeatureLevels peer) => new(
        options.PingInterval, peer.Highest >= FeatureLevel.Safeguards ? options.PingInterval : LegacyPingInterval, options.SuspectAfterMin);
}
