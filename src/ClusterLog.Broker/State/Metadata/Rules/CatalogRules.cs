using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Applies catalog updates. Pure. Invariants: every entry's owners exist, and the size is within <see cref="BytesMax"/>.</summary>
internal static class CatalogRules
{
    /// <summary>The metadata must fit one peer frame. Changing this needs a feature level.</summary>
    public const int BytesMax = 8 << 20;

    private const int RecentUpdatesMax = 1_024;

    public static Applied Alter(MetadataSnapshot before, AlterCatalogCommand command)
    {
        if (before.CatalogUpdates.Find(update => update.Id == command.ChangeId) is { Version: > 0 } repeated)
        {
            return Applied.Done(before, repeated.Version);
        }

        var (applied, version) = (Change(before, command.Changes), (long)before.Version.Value);
        var recent = before.CatalogUpdates.Count < RecentUpdatesMax ? before.CatalogUpdates : before.CatalogUpdates.RemoveAt(0);
        return applied.Result.IsOk ? Applied.Done(applied.Snapshot with { CatalogUpdates = recent.Add((command.ChangeId, version)) }, version) : applied;
    }

    public static Applied Change(MetadataSnapshot before, IReadOnlyList<CatalogChange> changes)
    {
        var catalog = before.Catalog;
        foreach (var change in changes)
        {
            var (entry, found) = (change.Entry, catalog.Find(change.Entry.Key)?.Version ?? CatalogChange.Absent);
            if (change.Expected != CatalogChange.Any && change.Expected != found)
            {
                return Applied.Refuse(
                    before, ErrorCode.CatalogConflict, $"Catalog entry {entry.Key}: expected version {change.Expected}, found {found} (0 is absent).");
            }

            if (before.FeatureLevel >= FeatureLevel.Failover && ExchangeChanges.FailsAsBound(catalog, change))
            {
                return Applied.Refuse(before, ErrorCode.CatalogConflict, $"Exchange '{entry.Key.Resource}' is in use.");
            }

            if (RefuseOwners(before, entry) is { } refusal)
            {
                return refusal;
            }

            catalog = change.Action switch
            {
                CatalogAction.Put => catalog.With(entry with { Version = (long)before.Version.Value }),
                CatalogAction.Delete => catalog.Without(entry.Key),
                _ => catalog,
            };
        }

        return catalog.SizeBytes > BytesMax
            ? Applied.Refuse(before, ErrorCode.CatalogFull, $"The catalog would take {catalog.SizeBytes} bytes; the limit is {BytesMax}.")
            : Applied.Done(changes.Aggregate(before with { Catalog = catalog }, ForgetPublished));
    }

    /// <summary>Removes the entries whose owner a command has deleted.</summary>
    public static Applied RemoveOrphans(Applied applied)
    {
        var after = applied.Snapshot;
        var catalog = after.Indexes.Orphans.Aggregate(after.Catalog, static (rest, key) => rest.Without(key));
        return applied with { Snapshot = after with { Catalog = catalog } };
    }

    // A new source of the same name must not take its messages for duplicates.
    private static MetadataSnapshot ForgetPublished(MetadataSnapshot snapshot, CatalogChange change)
    {
        if (snapshot.FeatureLevel < FeatureLevel.Failover
            || change.Action != CatalogAction.Delete
            || RouteGraph.DeduplicationTopicOf(change.Entry.Key) is not { } name)
        {
            return snapshot;
        }

        return snapshot.Topics.GetValueOrDefault(name) is { Config.IsMirror: false } topic
            ? RemoveOrphans(TopicRules.Delete(snapshot, topic.Name)).Snapshot
            : snapshot;
    }

    public static Applied? RefuseOwners(MetadataSnapshot snapshot, CatalogEntry entry) =>
        entry.OwnerTopic.Length > 0 && !snapshot.Topics.ContainsKey(entry.OwnerTopic) ? Applied.RefuseUnknownTopic(snapshot, entry.OwnerTopic)
        : entry.OwnerSubscription.Length > 0 && !snapshot.Subscriptions.ContainsKey(entry.OwnerSubscription)
            ? SubscriptionRules.RefuseUnknownSubscription(snapshot, entry.OwnerSubscription)
        : null;
}
