namespace ClusterLog.Storage.Foundation;

/// <summary>Whether storage takes writes.</summary>
internal enum StorageState
{
    /// <summary>Writes go on.</summary>
    Ok,

    /// <summary>Space is short, see <see cref="DiskSpace"/>. Ends by itself when there is space again.</summary>
    Full,

    /// <summary>A write or sync failed: nothing is written until the process is started again.</summary>
    Failed,
}
