using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace ClusterLog.Storage.Disk;

/// <summary>
/// Saves files durably, and never replaces one, because it may be the only copy of what an earlier run has deleted.
/// Other content under a name that is taken goes to a numbered subdirectory. A failed write throws.
/// </summary>
internal sealed class SaveDirectory(string root)
{
    public void Create() => DiskSync.CreateDirectory(root);

    public Task<string?> SaveAsync(string name, string text, CancellationToken cancellationToken) => SaveAsync(
        name, file => file.WriteAsync(Encoding.UTF8.GetBytes(text), cancellationToken).AsTask(), cancellationToken);

    /// <returns>The file's path; null if nothing was written.</returns>
    public async Task<string?> SaveAsync(string name, Func<Stream, Task> write, CancellationToken cancellationToken)
    {
        var partial = Path.Combine(root, $".{Path.GetRandomFileName()}.partial");
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, BufferSize = 0 };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        try
        {
            await using (var file = new FileStream(partial, options))
            {
                await write(file);
                if (file.Length == 0)
                {
                    return null;
                }

                DiskSync.SyncFile(file.SafeFileHandle, partial);
            }

            return await PublishAsync(partial, name, cancellationToken);
        }
        finally
        {
            File.Delete(partial);
        }
    }

    private async Task<string> PublishAsync(string partial, string name, CancellationToken cancellationToken)
    {
        for (var number = 1; ; number++)
        {
            var directory = number == 1 ? root : Path.Combine(root, number.ToString(CultureInfo.InvariantCulture));
            var path = Path.Combine(directory, Path.GetFileName(name));
            if (!File.Exists(path))
            {
                DiskSync.CreateDirectory(directory);
                File.Move(partial, path);
            }
            else if (await HashAsync(path, cancellationToken) != await HashAsync(partial, cancellationToken))
            {
                continue;
            }

            DiskSync.SyncDirectory(directory);
            return path;
        }
    }

    private static async Task<string> HashAsync(string path, CancellationToken cancellationToken)
    {
        await using var file = File.OpenRead(path);
        return Convert.ToHexString(await SHA256.HashDataAsync(file, cancellationToken));
    }
}
