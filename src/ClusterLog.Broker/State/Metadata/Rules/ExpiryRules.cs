using ClusterLog.Broker.Foundation.Features;
using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// Keeps a failover or restore from deleting the topics that it has just recovered. Their expiry times may have passed
/// only because the copy missed a later one, or because their applications were down. Pure.
/// </summary>
internal static class ExpiryRules
{
    /// <summary>Changing this needs a feature level.</summary>
    public const long GraceMs = 60 * 60 * 1000;

    /// <summary>The time for the command that ends a promotion or restore; 0 if a broker would ignore it.</summary>
    public static long TimeFor(MetadataSnapshot snapshot, long nowMs) =>
        snapshot.FeatureLevel >= FeatureLevel.StreamLifecycle ? Math.Max(0, nowMs) : 0;

    /// <summary>Replaces an expiry time that has passed. The entry keeps its writer and its rights.</summary>
    public static MetadataSnapshot Postpone(MetadataSnapshot before, string topic, long nowMs)
    {
        var entry = before.Catalog.Find(ExpiryEntry.KeyOf(topic));
        if (Expiry.Of(entry) is not { } expiry || expiry.AtMs >= nowMs)
        {
            return before;
        }

        var value = Expiry.At(nowMs + GraceMs, nowMs).ToEntry(topic).Value;
        var postponed = entry! with { Value = value, Version = (long)before.Version.Value };
        return before with { Catalog = before.Catalog.With(postponed) };
    }
}
