using ClusterLog.Protocol.Security;

namespace ClusterLog.Protocol.Catalog;

/// <summary>The catalog entry with the time at which a Redis stream's topic is deleted.</summary>
internal static class ExpiryEntry
{
    public const string Kind = "redis.expiry";

    /// <summary>In <see cref="CatalogEntry.CheckedTargets"/>. It is even, so no route has it.</summary>
    private const long WriterMayDelete = 4;

    public static CatalogKey KeyOf(string topic) => new(Kind, AclResourceType.Topic, topic);

    /// <summary>Whether an entry is the expiry time of the topic that owns it. No other has an effect.</summary>
    public static bool Is(CatalogEntry entry) => entry.Key == KeyOf(entry.OwnerTopic);

    /// <summary>Records that the broker has checked the writer's right to delete the topic.</summary>
    public static CatalogEntry MarkAuthorized(CatalogEntry entry) => entry with { CheckedTargets = WriterMayDelete };

    /// <summary>Whether this cluster, or the source of the link that copied the entry, made that check.</summary>
    public static bool IsAuthorized(CatalogEntry entry) => Is(entry) && entry.CheckedTargets == WriterMayDelete;
}
