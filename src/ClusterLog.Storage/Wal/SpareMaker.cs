using System.Globalization;
using ClusterLog.Storage.Directories;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Foundation;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Storage.Wal;

/// <summary>
/// Creates spare WAL files. On a full disk it retries once a second. Used on the thread of <see cref="WalFiles"/>.
/// </summary>
/// <param name="outOfSpace">Called after each attempt that found no space.</param>
internal sealed class SpareMaker(
    IStorageDisk disk, StorageOptions options, WalFiller filler, Action outOfSpace, TimeProvider time, ILogger logger)
{
    private long _nextAttemptAt = long.MinValue;
    private volatile bool _isFull;
    private volatile bool _isUrgent;
    private int _made;
    private long _fileBytes = options.WalFileBytes;

    /// <summary>The size of new files. It only grows, and on the lane's thread.</summary>
    public long FileBytes
    {
        get => Volatile.Read(ref _fileBytes);
        set => Volatile.Write(ref _fileBytes, value);
    }

    /// <summary>The last attempt found no space. Thread-safe.</summary>
    public bool IsFull => _isFull;

    /// <summary>
    /// The WAL is running out, so a file may take the space that is otherwise kept free. Thread-safe.
    /// </summary>
    public bool IsUrgent
    {
        get => _isUrgent;
        set => _isUrgent = value;
    }

    /// <summary>
    /// Returns the new file's path and whether it was only reserved, not written; null without space.
    /// </summary>
    public (string Path, bool IsOnlyReserved)? TryMake(bool mayReserve, bool isNext)
    {
        if (time.GetTimestamp() < _nextAttemptAt)
        {
            return null;
        }

        var temporary = NewName("tmp");
        bool isOnlyReserved;
        try
        {
            isOnlyReserved = Create(temporary, mayReserve, keptBytes: isNext && IsUrgent ? 0 : options.MinFreeBytes);
        }
        catch (DiskFullException error)
        {
            disk.Delete(temporary);
            if (!_isFull)
            {
                WalLog.NoRoomForFile(logger, error);
            }

            Pause(seconds: 1);
            _isFull = true;
            outOfSpace();
            return null;
        }

        var free = Path.ChangeExtension(temporary, "free");
        disk.Rename(temporary, free);
        disk.SyncDirectory(StorageLayout.WalFolder);
        _isFull = false;
        return (free, isOnlyReserved);
    }

    /// <summary>Deletes a spare that was made before the files grew; false if it has the size.</summary>
    public bool DeleteIfSmaller(string spare, long fileBytes)
    {
        using (var file = disk.Open(spare, FileUse.Read))
        {
            if (file.Length == fileBytes)
            {
                return false;
            }
        }

        disk.Delete(spare);
        disk.SyncDirectory(StorageLayout.WalFolder);
        return true;
    }

    /// <summary>Gives a spare its header and its name as a WAL file, and opens it for the lane.</summary>
    public IStorageFile Activate(string spare, ulong epoch, long fileBytes)
    {
        var page = new byte[WalFileHeader.PageBytes];
        new WalFileHeader(epoch, fileBytes).Write(page);
        using (var file = disk.Open(spare, FileUse.Write))
        {
            file.WriteAt(0, page);
            file.Sync();
        }

        var path = WalPaths.PathOf(epoch);
        disk.Rename(spare, path);
        disk.SyncDirectory(StorageLayout.WalFolder);
        return disk.Open(path, FileUse.WalDirect);
    }

    /// <summary>Makes no attempt for this long.</summary>
    public void Pause(int seconds) => _nextAttemptAt = time.GetTimestamp() + (seconds * time.TimestampFrequency);

    public string NewName(string extension)
    {
        while (true)
        {
            var stem = string.Create(CultureInfo.InvariantCulture, $"{StorageLayout.WalFolder}/spare-{++_made:d4}");
            if (!disk.Exists(stem + ".free") && !disk.Exists(stem + ".tmp"))
            {
                return $"{stem}.{extension}";
            }
        }
    }

    private bool Create(string path, bool mayReserve, long keptBytes)
    {
        var fileBytes = FileBytes;
        if (disk.FreeBytes - fileBytes < keptBytes)
        {
            throw new DiskFullException(
                $"{disk.FreeBytes} bytes are free, but a WAL file needs {fileBytes} and {keptBytes} must "
                + "stay free.");
        }

        using var file = disk.Open(path, FileUse.Create);
        var isOnlyReserved = mayReserve && file.TryReserve(fileBytes);
        if (!isOnlyReserved)
        {
            filler.Fill(file, fileBytes);
        }

        file.Sync();
        return isOnlyReserved;
    }
}
