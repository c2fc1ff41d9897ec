using ClusterLog.Storage.Disk;

namespace ClusterLog.Server.Commands;

/// <summary>A file that only its owner can read.</summary>
internal static class SecretFile
{
    /// <summary>Writes and fsyncs it. Fails if it exists.</summary>
    public static void Create(string path, byte[] content)
    {
        var folder = Path.GetDirectoryName(Path.GetFullPath(path)) ?? path;
        DiskSync.CreateDirectory(folder);
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, BufferSize = 0 };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        using var file = new FileStream(path, options);
        file.Write(content);
        DiskSync.SyncFile(file.SafeFileHandle, path);
        DiskSync.SyncDirectory(folder);
    }
}
