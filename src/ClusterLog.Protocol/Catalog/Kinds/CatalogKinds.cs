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
            LinkScope.None, LinkLevel: 0, Secret: entry => entry.Key.IsSecret, Hide: null, Audit: null);

    public static CatalogKind Of(CatalogEntry entry) => ByName.GetValueOrDefault(entry.Key.Kind, Other);

    public static string[] CopiedWith(LinkScope scope) =>
        [.. All.Where(kind => kind.Link.HasFlag(scope)).Select(static kind => kind.Name)];

    public static bool HoldsSecret(CatalogEntry entry) => Of(entry).Secret?.Invoke(entry) == true;

    /// <summary>The topic that an entry describes and that owns it; null for other entries.</summary>
    public static string? TopicOf(CatalogEntry entry) =>
        entry is { OwnerTopic: [_, ..] topic, OwnerSubscription: "" }
        && entry.Key.Resource == topic
        && Of(entry).Link.HasFlag(LinkScope.Topic)
            ? topic
            : null;
}
