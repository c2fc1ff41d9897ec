using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Catalog;

/// <summary>
/// One operation in an atomic catalog update. Its precondition is an expected <see cref="CatalogEntry.Version"/>,
/// <see cref="Any"/> or <see cref="Absent"/>. If the precondition is not met, the update fails with
/// <c>CatalogConflict</c>.
/// </summary>
[WireRecord]
public sealed partial record CatalogChange
{
    /// <summary>The expected version that disables the version check.</summary>
    public const long Any = -1;

    /// <summary>The expected version that requires the entry not to exist.</summary>
    public const long Absent = 0;

    internal CatalogChange(CatalogAction action, CatalogEntry entry, long expected) => (Action, Entry, Expected) = (action, entry, expected);

    internal CatalogAction Action { get; }

    internal CatalogEntry Entry { get; init; }

    /// <summary>The version that the entry must have; -1: any; 0: the entry must not exist.</summary>
    internal long Expected { get; }

    /// <summary>Creates or replaces an entry.</summary>
    public static CatalogChange Put(CatalogEntry entry, long expected = Any) => new(CatalogAction.Put, entry, expected);

    /// <summary>Deletes an entry if it exists.</summary>
    public static CatalogChange Delete(CatalogKey key, long expected = Any) => new(CatalogAction.Delete, new(key, default), expected);

    /// <summary>Checks an entry's version as a precondition of the update, without changing the entry.</summary>
    public static CatalogChange Check(CatalogKey key, long expected) => new(CatalogAction.Check, new(key, default), expected);
}
