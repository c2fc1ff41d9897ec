using ClusterLog.Protocol.Security;

namespace ClusterLog.Protocol.Catalog.Kinds;

/// <summary>All kinds of catalog entry. Every broker knows them, whichever listeners are on.</summary>
internal static class CatalogKinds
{
    public static readonly IReadOnlyList<CatalogKind> All =
        [.. CoreKinds.All, .. AmqpKinds.All, .. AwsKinds.All, .. StreamKinds.All];

    private static readonly Dictionary<string, CatalogKind> ByName = All.ToDictionary(static kind => kind.Name);

    /// <summary>Applications may use any other name. A push target's secret has one too.</summary>
    private static readonly CatalogKind Other =
        new("", Writers.Clients, TenantCharge.Definition, RestoreScope.Cluster,
            LinkScope.None, LinkLevel: 0, Secret: entry => entry.Key.IsSecret, Hide: null, Audit: null,
            TopicClaim.None, ExportScope.Reported, Listing: null, Blocks: null);

    public static CatalogKind Of(CatalogEntry entry) => ByName.GetValueOrDefault(entry.Key.Kind, Other);

    public static string[] NamesOf(Func<CatalogKind, bool> filter) => [.. All.Where(filter).Select(kind => kind.Name)];

    public static string[] CopiedWith(LinkScope scope) => NamesOf(kind => kind.Link.HasFlag(scope));

    /// <summary>Why an entry of a topic or a queue prevents an operation on it; null if none does.</summary>
    public static string? FindObstacle(CatalogSnapshot catalog, string resource, ResourceOperation operation)
    {
        // A queue's topic has the queue's name.
        var reasons =
            from kind in All
            where kind.Blocks is not null
            from type in (AclResourceType[])[AclResourceType.Topic, AclResourceType.Subscription]
            let entry = catalog.Find(new(kind.Name, type, resource))
            where entry is not null
            select kind.Blocks!(entry, operation);
        return reasons.FirstOrDefault(static reason => reason is not null);
    }

    public static bool HoldsSecret(CatalogEntry entry) => Of(entry).Secret?.Invoke(entry) == true;

    /// <summary>The topic that an entry describes and that owns it; null for other entries.</summary>
    public static string? TopicOf(CatalogEntry entry) =>
        entry is { OwnerTopic: [_, ..] topic, OwnerSubscription: "" }
        && entry.Key.Resource == topic
        && Of(entry).Link.HasFlag(LinkScope.Topic)
            ? topic
            : null;

    /// <summary>Whether the entry describes the subscription that is its resource.</summary>
    public static bool IsOfQueue(CatalogEntry entry) =>
        Of(entry).Link.HasFlag(LinkScope.Queue) && TopicOf(entry) is null;

    /// <summary>Whether links copy this kind. No such entry holds a secret or makes brokers call a URL.</summary>
    public static bool IsCopied(CatalogEntry entry) => Of(entry).Link switch
    {
        LinkScope.None => false,
        LinkScope.Topic when TopicOf(entry) is null => false,
        _ => !HoldsSecret(entry),
    };
}
