using System.Globalization;
using System.Text;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Protocol.Catalog;

/// <summary>
/// Says whether the feature level is held. The CLI writes a catalog entry with the text <c>hold</c>, or with the level
/// that was last finalized. A broker with <c>Upgrade.Hold</c> marks its registered version. Older releases store both
/// without reading them, so neither needs a feature level. Pure.
/// </summary>
internal static class UpgradeHold
{
    public const string Kind = "clusterlog.upgrade";

    public const string VersionMark = "+hold";

    public static CatalogKey Key { get; } = new(Kind, AclResourceType.Cluster, SecurityNames.Any);

    private static ReadOnlySpan<byte> HoldValue => "hold"u8;

    public static CatalogChange Hold() => CatalogChange.Put(new(Key, HoldValue.ToArray()));

    public static CatalogChange Allow(int level) =>
        CatalogChange.Put(new(Key, Encoding.UTF8.GetBytes(level.ToString(CultureInfo.InvariantCulture))));

    public static bool IsMarked(string version) => version.EndsWith(VersionMark, StringComparison.Ordinal);

    /// <summary>Whether the cluster must stay below a level.</summary>
    /// <param name="entry">The entry of <see cref="Key"/>, if there is one.</param>
    /// <param name="versions">Those of all brokers.</param>
    public static bool Blocks(int level, CatalogEntry? entry, IEnumerable<string> versions)
    {
        var value = entry is null ? [] : entry.Value.Span;
        if (value.SequenceEqual(HoldValue))
        {
            return true;
        }

        var isFinalized = int.TryParse(value, CultureInfo.InvariantCulture, out var allowed) && level <= allowed;
        return !isFinalized && versions.Any(IsMarked);
    }
}
