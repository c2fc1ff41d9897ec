using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Encryption;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Storage.Directories;

/// <summary>
/// The two files that keep a broker from starting. RECOVERY holds the input of an unfinished recovery from a lost majority.
/// FENCED marks a broker that a recovery left out.
/// </summary>
internal static class RecoveryFiles
{
    private const string Journal = "RECOVERY";
    private const string Fenced = "FENCED";

    /// <exception cref="DataDirectoryException">The directory has one of the files.</exception>
    public static void RequireNone(IStorageDisk disk, string directory)
    {
        RequireUnfenced(disk, directory);
        if (disk.Exists(Journal))
        {
            throw new DataDirectoryException($"The recovery of {directory} was interrupted. Run 'clusterlog-server recover --execute' again.");
        }
    }

    public static void RequireUnfenced(IStorageDisk disk, string directory)
    {
        if (disk.Exists(Fenced))
        {
            throw FencedError(directory);
        }
    }

    public static DataDirectoryException FencedError(string directory) => new(
        $"The data in {directory} is fenced: the cluster was recovered from a lost majority without this broker. "
        + "Start it with empty data directories. The old ones may hold records that the cluster lost.");

    public static void SaveFenced(IStorageDisk disk, int toldBy) =>
        TextFile.Replace(disk, Fenced, $"Broker {toldBy} reported that the cluster was recovered without this broker.\n");

    public static void SaveJournal(IStorageDisk disk, byte[] content) =>
        TextFile.Replace(disk, Journal, Convert.ToBase64String(disk.Cipher?.Encrypt(content, "recovery"u8) ?? content));

    /// <summary>Null if there is none. The content must have its own checksum: an unreadable file gives no bytes.</summary>
    public static byte[]? LoadJournal(IStorageDisk disk)
    {
        if (!disk.Exists(Journal))
        {
            return null;
        }

        var text = TextFile.Read(disk, Journal, Array.MaxLength);
        var bytes = System.Buffers.Text.Base64.IsValid(text) ? Convert.FromBase64String(text) : [];
        return disk.Cipher is not { } cipher ? bytes : cipher.TryDecrypt(bytes, "recovery"u8) ? bytes[..^DataCipher.OverheadBytes] : [];
    }

    public static void DeleteJournal(IStorageDisk disk)
    {
        disk.Delete(Journal);
        disk.SyncDirectory("");
    }
}
