using System.Globalization;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Storage.Directories;

/// <summary>
/// The file JOINED: which cluster the broker has joined, as whom, and where it found the others then, in lines that a
/// person can read, the last one with a checksum of those before. Written before the broker speaks in the cluster.
/// </summary>
internal static class JoinedFile
{
    private const string Title = "clusterlog joined, format 1";
    private const int LineCount = 8;
    private const int BytesMax = 1 << 20;

    /// <summary>What the file says; null where it is missing. One that is damaged says nothing: the broker asks again.</summary>
    public static JoinedNote? Load(IStorageDisk disk)
    {
        if (!disk.Exists(StorageLayout.JoinedFile))
        {
            return null;
        }

        var text = TextFile.Read(disk, StorageLayout.JoinedFile, BytesMax);
        var lines = text.Split('\n');
        if (lines.Length != LineCount
            || !TryReadId(lines[1], "cluster-id=", out var cluster)
            || !TryReadId(lines[2], "directory=", out var directory)
            || !uint.TryParse(
                Value(lines[3], "incarnation="), NumberStyles.None, CultureInfo.InvariantCulture, out var incarnation))
        {
            return null;
        }

        var note = new JoinedNote(
            cluster, directory, incarnation, Value(lines[4], "founders="), Value(lines[5], "members="));
        return Encode(note) == text ? note : null;
    }

    /// <summary>Returns once the file is durable, in place of the one before.</summary>
    public static void Save(IStorageDisk disk, JoinedNote note) =>
        TextFile.Replace(disk, StorageLayout.JoinedFile, Encode(note));

    private static string Encode(JoinedNote note) => TextFile.WithChecksum(string.Create(
        CultureInfo.InvariantCulture,
        $"{Title}\ncluster-id={note.ClusterId:x16}\ndirectory={note.DirectoryId:x16}\n"
        + $"incarnation={note.Incarnation}\nfounders={note.Founders}\nmembers={note.Members}\n"));

    private static bool TryReadId(string line, string key, out long id) =>
        long.TryParse(Value(line, key), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out id);

    private static string Value(string line, string key) =>
        line.StartsWith(key, StringComparison.Ordinal) ? line[key.Length..] : "";
}
