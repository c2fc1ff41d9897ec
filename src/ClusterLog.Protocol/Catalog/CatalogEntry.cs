namespace ClusterLog.Protocol.Catalog;

/// <summary>A small replicated definition, such as an exchange or a binding.</summary>
/// <param name="Key">Up to 2 KiB of UTF-8 in all.</param>
/// <param name="Value">Up to 32 KiB.</param>
public sealed record CatalogEntry(CatalogKey Key, ReadOnlyMemory<byte> Value)
{
    /// <summary>
    /// In a listing, the <see cref="CheckedTargets"/> of a route that gives no access. Fingerprints are odd.
    /// </summary>
    internal const long NoAccess = 2;

    /// <summary>A topic with which the entry is deleted; empty for none.</summary>
    public string OwnerTopic { get; init; } = string.Empty;

    /// <summary>A subscription with which the entry is deleted; empty for none.</summary>
    public string OwnerSubscription { get; init; } = string.Empty;

    /// <summary>The metadata version of the last put. Set by the broker.</summary>
    public long Version { get; init; }

    /// <summary>The user who made the last put. Set by the broker.</summary>
    public string Writer { get; init; } = string.Empty;

    /// <summary>That user's address. Set by the broker.</summary>
    public string WriterHost { get; init; } = string.Empty;

    /// <summary>
    /// For a route, a fingerprint of the destinations on which its writer had Write; 0 if that is not known. Set by the
    /// broker.
    /// </summary>
    internal long CheckedTargets { get; init; }
}
