using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Catalog;

/// <summary>A small replicated definition, such as an exchange or a binding.</summary>
/// <param name="Key">The key. Its parts can total up to 2 KiB of UTF-8.</param>
/// <param name="Value">The value, up to 32 KiB.</param>
[WireRecord]
public sealed partial record CatalogEntry(CatalogKey Key, ReadOnlyMemory<byte> Value)
{
    /// <summary>
    /// In a listing, the <see cref="CheckedTargets"/> of a route that gives no access. Fingerprints are odd.
    /// </summary>
    internal const long NoAccess = 2;

    /// <summary>The topic that owns the entry, or empty for none. Deleting the topic deletes the entry.</summary>
    [WireField]
    public string OwnerTopic { get; init; } = string.Empty;

    /// <summary>
    /// The subscription that owns the entry, or empty for none. Deleting the subscription deletes the entry.
    /// </summary>
    [WireField]
    public string OwnerSubscription { get; init; } = string.Empty;

    /// <summary>The metadata version at which the entry was last written. Set by the broker.</summary>
    [WireField]
    public long Version { get; init; }

    /// <summary>The user who last wrote the entry. Set by the broker.</summary>
    [WireField]
    public string Writer { get; init; } = string.Empty;

    /// <summary>The client address from which the entry was last written. Set by the broker.</summary>
    [WireField]
    public string WriterHost { get; init; } = string.Empty;

    /// <summary>
    /// For a route, a fingerprint of the destinations on which its writer had Write; 0 if that is not known. Set by the
    /// broker. In a listing, 2 means that the route gives publishers no access. For the expiry time of a topic, 4 means
    /// that its writer had Delete on it.
    /// </summary>
    [WireOptional]
    internal long CheckedTargets { get; init; }
}
