using System.Globalization;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Storage.Directories;

/// <summary>
/// The file CLUSTER: the id of the cluster that the directory belongs to. The metadata log has it too, but after a crash a broker
/// may need its peers to apply that log, and it must not take the brokers of another cluster for them.
/// </summary>
internal static class ClusterIdFile
{
    private const string Prefix = "clusterlog cluster, format 1\ncluster-id=";
    private const int Digits = 16;
    private const int BytesMax = 1024;

    /// <summary>The id; 0 if the file is missing or corrupt.</summary>
    public static long Load(IStorageDisk disk)
    {
        var text = disk.Exists(StorageLayout.ClusterIdFile) ? TextFile.Read(disk, StorageLayout.ClusterIdFile, BytesMax) : "";
        return text.Length > Prefix.Length + Digits
            && long.TryParse(text.AsSpan(Prefix.Length, Digits), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id)
            && Encode(id) == text
                ? id
                : 0;
    }

    /// <summary>Returns once the file is durable.</summary>
    public static void Save(IStorageDisk disk, long id) => TextFile.Replace(disk, StorageLayout.ClusterIdFile, Encode(id));

    private static string Encode(long id) => TextFile.WithChecksum($"{Prefix}{id:x16}\n");
}
