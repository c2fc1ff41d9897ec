namespace ClusterLog.Backup;

/// <summary>A backup in a location.</summary>
/// <param name="ManifestBytes">Null while it is incomplete.</param>
/// <param name="ClusterId">Null for a backup of release 0.2.0 whose manifest cannot be read.</param>
internal sealed record StoredBackup(string Id, long? ManifestBytes, string? ClusterId)
{
    public bool IsComplete => ManifestBytes is not null;
}
