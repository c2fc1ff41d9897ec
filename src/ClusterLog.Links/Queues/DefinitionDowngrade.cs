using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Links;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Links.Queues;

/// <summary>Removes the parts of a source's definitions that need a higher level and are dispensable. Pure.</summary>
internal static class DefinitionDowngrade
{
    public static QueueDefinitions ToLevel(QueueDefinitions source, int level)
    {
        if (level >= FeatureLevel.Letters)
        {
            return source;
        }

        var findings =
            from one in source.Subscriptions
            from setting in NewerSettingsOf(one.Settings)
            where setting.Level > level
            let message = $"Its {setting.Name} needs feature level {setting.Level} here."
            select new LinkFinding(FindingSeverity.Warning, "queue", one.Name, message);
        var subscriptions = source.Subscriptions.Select(one => one with { Settings = Downgrade(one.Settings, level) });
        var entries = source.Entries.Select(
            one => level < FeatureLevel.StreamLifecycle && ExpiryEntry.Is(one) ? one with { CheckedTargets = 0 } : one);
        return source with
        {
            Subscriptions = [.. subscriptions],
            Entries = [.. entries],
            Findings = [.. source.Findings, .. findings],
        };
    }

    private static SubscriptionSettings Downgrade(SubscriptionSettings settings, int level)
    {
        // Parked records then return to their queue after a promotion.
        var failuresMax = settings.AwaitsLetterTopic ? 0 : settings.FailuresMax;
        settings = settings with { LetterRefusal = LetterRefusal.None, FailuresMax = failuresMax };

        // After a promotion, a retired queue still sends its letters, but stays until it is deleted.
        settings = settings with { RetiredFrom = "", RetiredBy = QueueEnd.None };
        if (level < FeatureLevel.Failover)
        {
            settings = settings with { ReadsUncommitted = false };
        }

        return level < FeatureLevel.StreamLifecycle
            ? settings with { BacksOffAfterExpiry = false, RetriesWithoutLetterTopic = false }
            : settings;
    }

    private static IEnumerable<(string Name, int Level)> NewerSettingsOf(SubscriptionSettings settings)
    {
        if (settings.AwaitsLetterTopic)
        {
            yield return ("parking of dead records", FeatureLevel.Letters);
        }

        if (settings.ReadsUncommitted)
        {
            yield return (SubscriptionSetting.ShareIsolationLevel, FeatureLevel.Failover);
        }

        if (settings.BacksOffAfterExpiry)
        {
            yield return (SubscriptionSetting.LeaseBackoff, FeatureLevel.StreamLifecycle);
        }

        if (settings.RetriesWithoutLetterTopic)
        {
            yield return (SubscriptionSetting.DeadLetterMissing, FeatureLevel.StreamLifecycle);
        }
    }
}
