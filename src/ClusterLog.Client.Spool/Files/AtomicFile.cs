using ClusterLog.Storage.Disk;

namespace ClusterLog.Client.Spool.Files;

internal static class AtomicFile
{
    /// <summary>Creates or replaces a file durably. A crash leaves the old content or the new.</summary>
    public static void Write(string path, ReadOnlySpan<byte> content)
    {
        var temporary = path + ".tmp";
        using (var file = File.OpenHandle(temporary, FileMode.Create, FileAccess.Write))
        {
            RandomAccess.Write(file, content, 0);
            DiskSync.SyncFile(file, temporary);
        }

        File.Move(temporary, path, overwrite: true);
        DiskSync.SyncDirectory(Path.GetDirectoryName(path)!);
    }
}
