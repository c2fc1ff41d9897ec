namespace ClusterLog.Protocol.Catalog;

/// <summary>One step of an atomic catalog update. It expects a <see cref="CatalogEntry.Version"/>, <see cref="Any"/> or <see cref="Absent"/>.</summary>
public sealed record CatalogChange
{
    /// <summary>No condition.</summary>
    public const long Any = -1;

    /// <summary>The entry must not exist.</summary>
    public const long Absent = 0;

    internal CatalogChange(CatalogAction action, CatalogEntry entry, long expected) => (Action, Entry, Expected) = (action, entry, expected);

    internal CatalogAction Action { get; }

    internal CatalogEntry Entry { get; init; }

    internal long Expected { get; }

    /// <summary>Creates or replaces an entry.</summary>
    public static CatalogChange Put(CatalogEntry entry, long expected = Any) => new(CatalogAction.Put, entry, expected);

    /// <summary>Deletes an entry if it exists.</summary>
    public static CatalogChange Delete(CatalogKey key, long expected = Any) => new(CatalogAction.Delete, new(key, default), expected);

    /// <summary>Makes the update depend on an entry without changing it.</summary>
    public static CatalogChange Check(CatalogKey key, long expected) => new(CatalogAction.Check, new(key, default), expected);
}
