using System.Globalization;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Storage.Directories;

/// <summary>
/// The file HOLDER: the generation of the broker's record in the object store. An older copy of the data directory has
/// a lower one than the store.
/// </summary>
internal static class HolderFile
{
    private const int BytesMax = 1024;

    /// <summary>Returns 0 if the file is missing or corrupt.</summary>
    public static long Read(IStorageDisk disk)
    {
        if (!disk.Exists(StorageLayout.HolderFile))
        {
            return 0;
        }

        var text = TextFile.Read(disk, StorageLayout.HolderFile, BytesMax);
        var number = text.Split('\n', '=').ElementAtOrDefault(2);
        var isNumber = long.TryParse(number, CultureInfo.InvariantCulture, out var generation);
        return isNumber && text == Encode(generation) ? generation : 0;
    }

    /// <summary>Returns once the file is durable.</summary>
    public static void Save(IStorageDisk disk, long generation) =>
        TextFile.Replace(disk, StorageLayout.HolderFile, Encode(generation));

    private static string Encode(long generation) =>
        TextFile.WithChecksum($"clusterlog store holder, format 1\ngeneration={generation}\n");
}
