namespace ClusterLog.Client;

/// <summary>Options for a new subscription; see <see cref="Admin.CreateSubscriptionAsync"/>.</summary>
public sealed record SubscriptionOptions
{
    /// <summary>
    /// The position in each partition from which records are delivered. Default earliest: all existing and future
    /// records.
    /// </summary>
    public StartPosition From { get; init; }

    /// <summary>
    /// Subscription settings by name, such as <c>5m</c> for <see cref="Protocol.SubscriptionSetting.Lease"/>. Omitted
    /// settings use their defaults. The brokers reject an unknown name or invalid value with
    /// <see cref="Protocol.ErrorCode.InvalidArgument"/>. Default empty.
    /// </summary>
    public IReadOnlyDictionary<string, string> Settings { get; init; } = new Dictionary<string, string>();

    /// <summary>Catalog changes for the same commit. They need feature level 30.</summary>
    internal IReadOnlyList<Protocol.Catalog.CatalogChange> Changes { get; init; } = [];
}
