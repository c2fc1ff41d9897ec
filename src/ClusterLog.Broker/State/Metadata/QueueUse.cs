using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// The catalog entry that a broker writes when a queue with an idle timeout is used after a pause. The controller may
/// just have found the queue idle, and its deletion then fails because the entry is newer.
/// </summary>
internal static class QueueUse
{
    /// <summary>Only brokers write it.</summary>
    public const string Kind = "clusterlog.used";

    public static AlterCatalogCommand Note(string queue, long changeId) =>
        new(changeId, [CatalogChange.Put(new(KeyOf(queue), default) { OwnerSubscription = queue })]);

    public static bool IsAfter(MetadataSnapshot snapshot, string queue, long version) =>
        snapshot.Catalog.Find(KeyOf(queue))?.Version > version;

    private static CatalogKey KeyOf(string queue) => new(Kind, AclResourceType.Subscription, queue);
}
