using ClusterLog.Storage.Disk;

namespace ClusterLog.Storage.Objects;

/// <summary>An object store with one file per object, readable by its owner only. The first put creates the directory.</summary>
internal sealed class DirectoryObjectStore(string root) : IObjectStore
{
    private const string Unfinished = ".partial";

    private readonly string _root = Path.GetFullPath(root);

    public async Task PutAsync(string key, IAsyncEnumerable<ReadOnlyMemory<byte>> chunks, CancellationToken cancellationToken)
    {
        var path = PathOf(key);
        var (folder, temporary) = (Path.GetDirectoryName(path)!, path + Unfinished);
        var file = Checked(() =>
        {
            DiskSync.CreateDirectory(folder);
            var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write, Share = FileShare.None, BufferSize = 0 };
            if (!OperatingSystem.IsWindows())
            {
                options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
            }

            return new FileStream(temporary, options);
        });
        try
        {
            await using (file)
            {
                await foreach (var chunk in chunks.WithCancellation(cancellationToken))
                {
                    await file.WriteAsync(chunk, cancellationToken);
                }

                DiskSync.SyncFile(file.SafeFileHandle, temporary);
            }

            File.Move(temporary, path, overwrite: true);
        }
        catch (Exception)
        {
            Delete(temporary);
            throw;
        }

        DiskSync.SyncDirectory(folder);
    }

    public async Task<int> ReadAsync(string key, long position, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        using var file = Checked(() => File.OpenHandle(PathOf(key), share: FileShare.Read | FileShare.Delete));
        var total = 0;
        while (total < buffer.Length && await RandomAccess.ReadAsync(file, buffer[total..], position + total, cancellationToken) is > 0 and var count)
        {
            total += count;
        }

        return total;
    }

    public IAsyncEnumerable<StoredObject> ListAsync(string folder, CancellationToken cancellationToken) =>
        Files(folder, "*").Where(static file => !file.Key.EndsWith(Unfinished, StringComparison.Ordinal)).ToAsyncEnumerable();

    public Task DeleteAsync(string key, CancellationToken cancellationToken)
    {
        Delete(PathOf(key));
        return Task.CompletedTask;
    }

    public Task AbortPutsAsync(string folder, Predicate<string> isAbandoned, CancellationToken cancellationToken)
    {
        foreach (var file in Files(folder, "*" + Unfinished).Where(file => isAbandoned(file.Key[..^Unfinished.Length])))
        {
            Delete(PathOf(file.Key));
        }

        return Task.CompletedTask;
    }

    public void Dispose()
    {
    }

    public override string ToString() => _root;

    private IEnumerable<StoredObject> Files(string folder, string pattern) => new DirectoryInfo(PathOf(folder)) is { Exists: true } directory
        ? Checked(() => directory.EnumerateFiles(pattern, SearchOption.AllDirectories))
            .Where(static file => file.Exists)
            .Select(file => new StoredObject(Path.GetRelativePath(_root, file.FullName).Replace(Path.DirectorySeparatorChar, '/'), file.Length))
        : [];

    private string PathOf(string key) => Path.IsPathRooted(key) || key.Contains('\0') || key.Split('/', '\\').Contains("..")
        ? throw new IOException($"The object key '{key}' is not a path inside {_root}.")
        : Path.Combine(_root, key);

    private static void Delete(string path) => Checked(() =>
    {
        if (File.Exists(path))
        {
            File.Delete(path);
        }

        return path;
    });

    // Converts exceptions to those of the interface.
    private static T Checked<T>(Func<T> call)
    {
        try
        {
            return call();
        }
        catch (DirectoryNotFoundException error)
        {
            throw new FileNotFoundException(error.Message, error);
        }
        catch (UnauthorizedAccessException error)
        {
            throw new IOException(error.Message, error);
        }
    }
}
