using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// A catalog entry that is rewritten when a divergence ends. Earlier backups may have read the wrong replica,
/// so a new version makes the next backup copy the partition in full. It needs no feature level.
/// </summary>
internal static class DivergenceMark
{
    public const string Kind = "clusterlog.divergence";

    public static CatalogChange Renew(PartitionInfo partition) =>
        CatalogChange.Put(new(KeyOf(partition), default) { OwnerTopic = partition.Topic });

    /// <summary>Opaque bytes that change with each divergence; empty if there never was one.</summary>
    public static byte[] Read(MetadataSnapshot snapshot, PartitionInfo partition) =>
        snapshot.Catalog.Find(KeyOf(partition)) is { } entry ? BitConverter.GetBytes(entry.Version) : [];

    /// <summary>Whether the partition is disputed, or has ever been.</summary>
    public static bool HasDiverged(MetadataSnapshot snapshot, PartitionInfo partition) =>
        partition.Dispute is not null || snapshot.Catalog.Find(KeyOf(partition)) is not null;

    private static CatalogKey KeyOf(PartitionInfo partition) =>
        new(Kind, AclResourceType.Cluster, SecurityNames.Any) { Name = $"{partition.Topic}/{partition.Partition}" };
}
