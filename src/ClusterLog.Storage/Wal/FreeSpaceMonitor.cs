using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Foundation;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Storage.Wal;

/// <summary>Polls the disk's free space once a second, and logs when the lane stops or resumes because of it.</summary>
internal sealed class FreeSpaceMonitor(
    IStorageDisk disk, StorageOptions options, WalStores stores, TimeProvider time, ILogger logger)
{
    private volatile bool _isFull;
    private long? _freePolledAt;

    /// <summary>The last poll found less than <see cref="StorageOptions.MinFreeBytes"/>.</summary>
    public bool IsLow { get; private set; }

    /// <summary>Writes are waiting for space. Thread-safe.</summary>
    public bool IsFull => _isFull;

    public void PollFreeSpace()
    {
        if (_freePolledAt is { } polled && time.GetElapsedTime(polled) < TimeSpan.FromSeconds(1))
        {
            return;
        }

        _freePolledAt = time.GetTimestamp();
        IsLow = disk.FreeBytes < options.MinFreeBytes;
        stores.IsRoomShort = IsLow;
    }

    public void SetFull(bool isFull, string reason)
    {
        if (_isFull == isFull)
        {
            return;
        }

        _isFull = isFull;
        if (isFull)
        {
            WalLog.Full(logger, reason);
        }
        else
        {
            WalLog.RoomAgain(logger);
        }
    }
}
