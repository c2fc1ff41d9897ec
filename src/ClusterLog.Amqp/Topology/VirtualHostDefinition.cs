using ClusterLog.Amqp.Model;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Amqp.Topology;

/// <summary>The settings of a virtual host. One whose default queue type is classic has no entry.</summary>
internal sealed record VirtualHostDefinition(string Name, string DefaultQueueType)
{
    public CatalogKey Key => KeyOf(Name);

    /// <summary>Null if no type is given.</summary>
    /// <exception cref="AmqpException">The type is unknown.</exception>
    public static VirtualHostDefinition? Parse(string name, string? type) => type switch
    {
        null or "undefined" => null,
        QueueDefinition.Classic or QueueDefinition.Quorum or QueueDefinition.Stream => new(name, type),
        _ => throw AmqpException.Precondition("'default_queue_type' must be classic, quorum or stream"),
    };

    /// <summary>Null for a missing or malformed entry, and for one whose value belongs to another key.</summary>
    public static VirtualHostDefinition? Of(CatalogEntry? entry) =>
        Definitions.Decode<VirtualHostDefinition>(entry) is
        { Name.Length: > 0, DefaultQueueType: QueueDefinition.Quorum or QueueDefinition.Stream } host
        && host.Key == entry!.Key
            ? host
            : null;

    public static string DefaultQueueTypeOf(CatalogSnapshot catalog, string name) =>
        Of(catalog.Find(KeyOf(name)))?.DefaultQueueType ?? QueueDefinition.Classic;

    public CatalogChange ToChange() => DefaultQueueType == QueueDefinition.Classic
        ? CatalogChange.Delete(Key)
        : CatalogChange.Put(new(Key, Definitions.Encode(this)));

    private static CatalogKey KeyOf(string name) =>
        new(PolicyEntries.HostKind, AclResourceType.Subscription, PolicyEntries.ScopeOfHost(name));
}
