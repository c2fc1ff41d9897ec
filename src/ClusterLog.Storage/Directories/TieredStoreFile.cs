using System.Security.Cryptography;
using System.Text;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Storage.Directories;

/// <summary>
/// The file TIERED: which object store location the broker has written its marker to. After a restart, it tells a bare
/// mount point from a new store.
/// </summary>
internal static class TieredStoreFile
{
    private const int BytesMax = 1024;

    /// <summary>False also if the file is missing or corrupt.</summary>
    public static bool Names(IStorageDisk disk, string location) =>
        disk.Exists(StorageLayout.TieredStoreFile)
        && TextFile.Read(disk, StorageLayout.TieredStoreFile, BytesMax) == Encode(location);

    /// <summary>Returns once the file is durable.</summary>
    public static void Save(IStorageDisk disk, string location) =>
        TextFile.Replace(disk, StorageLayout.TieredStoreFile, Encode(location));

    private static string Encode(string location)
    {
        var digest = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(location)));
        return TextFile.WithChecksum($"clusterlog tiered store, format 1\nlocation-sha256={digest}\n");
    }
}
