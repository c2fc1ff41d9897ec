using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Catalog.Kinds;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Features.Backups;

/// <summary>
/// The part of a backup's catalog that a restore brings back: definitions, but not the former cluster's clients, jobs
/// and brokers. Applications have kinds of their own, so an unknown kind is a definition. Pure.
/// </summary>
internal static class RestoredEntries
{
    /// <summary>An SQS move task of release 0.2.0.</summary>
    public const string MoveTaskKind = "sqs.move";

    /// <summary>The definitions, in the order in which to write them.</summary>
    /// <param name="hasOwner">Whether the restore brings back the topic or subscription that owns an entry.</param>
    public static IEnumerable<CatalogEntry> Of(MetadataSnapshot source, Func<CatalogEntry, bool> hasOwner)
    {
        var catalog = source.Catalog;
        var definitions = catalog.Entries
            .Where(static entry => CatalogKinds.Of(entry).Restore != RestoreScope.Never && !BackupSecrets.IsNote(entry))
            .Where(static entry => entry.Key.Kind != ExchangeDefinition.BoundKind)
            .Where(entry => !IsOfTemporaryQueue(source, entry))
            .UnionBy(BackupSecrets.DetachedQueues(source), static entry => entry.Key);

        // With its mark but without a binding, an auto-delete exchange counts as deleted. So the marks come last, and
        // an exchange whose bindings are all left out starts as one that was never bound.
        var marks = catalog.List(ExchangeDefinition.BoundKind).Where(mark =>
            ExchangeDefinition.IsAbandoned(catalog, mark.Key.Resource)
            || BindingDefinition.From(catalog, mark.Key.Resource).Any(hasOwner));
        return definitions.Concat(marks);
    }

    private static bool IsOfTemporaryQueue(MetadataSnapshot source, CatalogEntry entry) =>
        source.Subscriptions.TryGetValue(entry.OwnerSubscription, out var queue)
        && QueueRules.IsTemporary(source, queue);
}
