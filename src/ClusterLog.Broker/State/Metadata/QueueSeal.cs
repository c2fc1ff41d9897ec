using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// The catalog entry that makes producers retry while a broker checks that a queue is empty, and then deletes it. The
/// deletion fails if the entry is gone, so the controller can safely remove one that a dead broker left.
/// </summary>
internal static class QueueSeal
{
    /// <summary>Only brokers write it.</summary>
    public const string Kind = "clusterlog.seal";

    public static CatalogKey KeyOf(string topic) => new(Kind, AclResourceType.Topic, topic);

    /// <summary>The command's id follows from the version, because each seal is removed once.</summary>
    public static AlterCatalogCommand Remove(string topic, long version) =>
        new(-version, [CatalogChange.Delete(KeyOf(topic), version)]);
}
