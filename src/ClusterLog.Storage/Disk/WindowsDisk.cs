using ClusterLog.Storage.Foundation;

namespace ClusterLog.Storage.Disk;

/// <summary>
/// The portable disk under Windows' rules: an open file cannot be replaced, a deleted file may keep its name until its last handle closes,
/// virus scanners briefly lock files, and a directory cannot be synced. It makes no native calls, so tests run it on any system.
/// </summary>
internal sealed class WindowsDisk(string root, WalSyncMode mode, int filesOpenMax = 0) : PortableDisk(root, mode, filesOpenMax)
{
    private const string DeletedExtension = ".deleted";
    private const int RetriesMax = 200;

#pragma warning disable RS0030 // Bounded backoff in blocking I/O; Windows signals nothing when a handle closes.
    /// <summary>Waits between attempts on a busy file; tests replace it.</summary>
    public Action Backoff { get; init; } = static () => Thread.Sleep(50);
#pragma warning restore RS0030

    public override IDisposable Lock()
    {
        if (Root.StartsWith(@"\\", StringComparison.Ordinal))
        {
            throw new DataDirectoryException($"The data directory {Root} is a UNC path; use a local drive.");
        }

        var held = base.Lock();
        try
        {
            foreach (var path in Directory.GetFiles(Root, "*" + DeletedExtension))
            {
                if (Guid.TryParseExact(Path.GetFileNameWithoutExtension(path), "N", out _))
                {
                    DeleteRenamed(path);
                }
            }

            return held;
        }
        catch
        {
            held.Dispose();
            throw;
        }
    }

    protected override IStorageFile OpenFile(string full, FileUse use)
    {
        IStorageFile? file = null;
        Retry(() => file = base.OpenFile(full, use));
        return file!;
    }

    protected override void RenameFile(string from, string to)
    {
        using var file = OpenFile(from, FileUse.Write);
        Retry(() =>
        {
            Cache.Forget(to);
            base.RenameFile(from, to);
        });

        // Flushing a file commits its metadata, including the new name.
        file.Sync();
    }

    // Moving the file to the root first frees its name and its directory at once, even while it is being read.
    protected override void DeleteFile(string full)
    {
        var renamed = Path.Combine(Root, $"{Guid.NewGuid():N}{DeletedExtension}");
        try
        {
            RenameFile(full, renamed);
        }
        catch (DiskFullException)
        {
            Retry(() => File.Delete(full));
        }
        catch (FileNotFoundException)
        {
            // Another thread deleted it first.
        }

        DeleteRenamed(renamed);
    }

    protected override void DeleteEmptyDirectory(string full) => Retry(() => Directory.Delete(full));

    private static void DeleteRenamed(string full)
    {
        try
        {
            File.Delete(full);
        }
        catch (Exception error) when (IsBusy(error))
        {
            // Nothing refers to it any more, and the next start tries again.
        }
    }

    // Windows reports an open rename target and a pending delete as "access denied".
    private static bool IsBusy(Exception error) =>
        error is UnauthorizedAccessException or { InnerException: UnauthorizedAccessException }
        || (error is IOException failure && FileErrors.IsLocked(failure));

    private void Retry(Action operation)
    {
        for (var retries = 0; ; retries++)
        {
            try
            {
                operation();
                return;
            }
            catch (Exception error) when (retries < RetriesMax && IsBusy(error))
            {
                Backoff();
            }
        }
    }
}
