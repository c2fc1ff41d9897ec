using ClusterLog.Storage.Disk;

namespace ClusterLog.Storage.Directories;

/// <summary>
/// The file REPLICATED: every partition of this broker has a replica on another one. Only its presence counts. A start
/// must know that before it can read the metadata, to decide whether a damaged directory may be rebuilt. Without the
/// file it may not: an earlier release has written the directory, or the file was lost together with the WAL.
/// </summary>
internal static class ReplicatedFile
{
    private const string Name = "REPLICATED";

    public static bool Exists(IStorageDisk disk) => disk.Exists(Name);

    /// <summary>Creates or deletes the file, durably.</summary>
    public static void Set(IStorageDisk disk, bool isReplicated)
    {
        if (Exists(disk) == isReplicated)
        {
            return;
        }

        if (isReplicated)
        {
            TextFile.Replace(disk, Name, "Every partition of this broker has a replica on another broker.\n");
            return;
        }

        disk.Delete(Name);
        disk.SyncDirectory("");
    }
}
