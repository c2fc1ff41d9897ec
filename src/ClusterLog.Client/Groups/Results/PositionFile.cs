using ClusterLog.Storage.Disk;
using Microsoft.Win32.SafeHandles;

namespace ClusterLog.Client.Groups.Results;

/// <summary>
/// Keeps a <see cref="ResultPosition"/> in a file that one process at a time has open. Two places are written in turn, so that a write
/// that is torn leaves the one before. One caller at a time.
/// </summary>
internal sealed class PositionFile : IDisposable
{
    /// <summary>Far more than ever stands in one; the file has a hole between the two.</summary>
    private const int PlaceBytes = 1024 * 1024;

    // What the systems call a file that another process has open: Linux, macOS, Windows.
    private static readonly int[] SharingViolations = [11, 35, unchecked((int)0x80070020)];

    private readonly SafeFileHandle _file;
    private readonly string _path;
    private readonly Action<SafeFileHandle, string> _sync;

    private PositionFile(SafeFileHandle file, string path, Action<SafeFileHandle, string> sync)
    {
        (_file, _path, _sync) = (file, path, sync);
        Current = Enumerable.Range(0, 2).Select(Read).OfType<ResultPosition>().MaxBy(static position => position.Number) ?? ResultPosition.None;
    }

    /// <summary>What was written last.</summary>
    public ResultPosition Current { get; private set; }

    /// <summary>Opens the file, or makes it; null while another process, or another consumer of this one, has it open.</summary>
    public static PositionFile? TryOpen(string path, Action<SafeFileHandle, string>? sync = null)
    {
        try
        {
            return new PositionFile(File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None), path, sync ?? DiskSync.SyncFile);
        }
        catch (IOException error) when (SharingViolations.Contains(error.HResult))
        {
            return null;
        }
    }

    /// <summary>Rewrites the position that was read: after a crash or a failed fsync it may exist only in the page cache.</summary>
    /// <param name="hasResults">Whether results exist that may have been committed, so that the file cannot be new.</param>
    /// <exception cref="InvalidDataException">The file was truncated, so a newer position may be missing.</exception>
    public void Recover(bool hasResults)
    {
        var length = RandomAccess.GetLength(_file);

        // A file gets its full length before any result is written. In earlier versions it ended with its second position.
        if (length == 0 ? hasResults : length < 2 * PlaceBytes && Read(1) is null)
        {
            throw new InvalidDataException($"'{_path}' was truncated to {length} bytes. Restore it, or move it and its results away.");
        }

        RandomAccess.SetLength(_file, 2 * PlaceBytes);
        Write(Current);
    }

    /// <summary>Writes a position; it lasts when this returns.</summary>
    public void Write(ResultPosition position)
    {
        var bytes = position.ToBytes();
        if (bytes.Length > PlaceBytes)
        {
            throw new IOException(
                $"The position file cannot store {position.Runs.Count} gaps between processed records.");
        }

        RandomAccess.Write(_file, bytes, position.Number % 2 * PlaceBytes);
        _sync(_file, _path);
        Current = position;
    }

    public void Dispose() => _file.Dispose();

    private ResultPosition? Read(int place)
    {
        var bytes = new byte[PlaceBytes];
        var count = 0;
        while (count < bytes.Length)
        {
            var read = RandomAccess.Read(_file, bytes.AsSpan(count), ((long)place * PlaceBytes) + count);
            if (read == 0)
            {
                break;
            }

            count += read;
        }

        return ResultPosition.Read(bytes.AsSpan(0, count));
    }
}
