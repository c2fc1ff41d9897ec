using ClusterLog.Broker.Foundation.Features;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Links.Queues;

/// <summary>Removes the parts of a source's definitions that need feature level 31 and are dispensable. Pure.</summary>
internal static class DefinitionDowngrade
{
    public static QueueDefinitions ToLevel(QueueDefinitions source, int level)
    {
        if (level >= FeatureLevel.StreamLifecycle)
        {
            return source;
        }

        var findings = source.Subscriptions.Where(static one => one.Settings.BacksOffAfterExpiry).Select(static one =>
            new LinkFinding(
                FindingSeverity.Warning, "queue", one.Name, "Its lease.backoff needs feature level 31 here."));
        var subscriptions = source.Subscriptions.Select(static one =>
            one with { Settings = one.Settings with { BacksOffAfterExpiry = false } });
        var entries = source.Entries.Select(static one => ExpiryEntry.Is(one) ? one with { CheckedTargets = 0 } : one);
        return source with
        {
            Subscriptions = [.. subscriptions],
            Entries = [.. entries],
            Findings = [.. source.Findings, .. findings],
        };
    }
}
