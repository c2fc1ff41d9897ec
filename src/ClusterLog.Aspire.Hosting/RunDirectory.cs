namespace ClusterLog.Aspire.Hosting;

/// <summary>
/// The temporary files of one run, guarded by a lock file beside them. The next run deletes them: the server outlives
/// the app host by a moment, and a debugger ends an app host without any cleanup.
/// </summary>
internal sealed class RunDirectory : IDisposable
{
    private const string LockSuffix = ".lock";

    private readonly FileStream _lock;

    public RunDirectory(string path)
    {
        var parent = Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        foreach (var file in parent.GetFiles("*" + LockSuffix))
        {
            DeleteIfUnused(file.FullName);
        }

        _lock = new FileStream(path + LockSuffix, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
        Directory.CreateDirectory(path);
    }

    public void Dispose() => _lock.Dispose();

    private static void DeleteIfUnused(string lockFile)
    {
        try
        {
            using (new FileStream(lockFile, FileMode.Open, FileAccess.Write, FileShare.None))
            {
                if (new DirectoryInfo(lockFile[..^LockSuffix.Length]) is { Exists: true } directory)
                {
                    directory.Delete(recursive: true);
                }
            }

            File.Delete(lockFile);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // Its app host or server is still running. A later run tries again.
        }
    }
}
