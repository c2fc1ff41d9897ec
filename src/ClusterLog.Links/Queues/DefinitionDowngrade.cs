using ClusterLog.Broker.Foundation.Features;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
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

        var findings =
            from one in source.Subscriptions
            from setting in NewerSettingsOf(one.Settings)
            let message = $"Its {setting} needs feature level 31 here."
            select new LinkFinding(FindingSeverity.Warning, "queue", one.Name, message);
        var subscriptions = source.Subscriptions.Select(static one => one with
        {
            Settings = one.Settings with { BacksOffAfterExpiry = false, RetriesWithoutLetterTopic = false },
        });
        var entries = source.Entries.Select(static one => ExpiryEntry.Is(one) ? one with { CheckedTargets = 0 } : one);
        return source with
        {
            Subscriptions = [.. subscriptions],
            Entries = [.. entries],
            Findings = [.. source.Findings, .. findings],
        };
    }

    private static IEnumerable<string> NewerSettingsOf(SubscriptionSettings settings)
    {
        if (settings.BacksOffAfterExpiry)
        {
            yield return SubscriptionSetting.LeaseBackoff;
        }

        if (settings.RetriesWithoutLetterTopic)
        {
            yield return SubscriptionSetting.DeadLetterMissing;
        }
    }
}
