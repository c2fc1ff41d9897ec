using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Storage.Wal;

/// <summary>
/// Deletes spare WAL files in small steps. A file system mounted with <c>discard</c> blocks every fsync on the disk while it frees
/// blocks, so deleting whole files in a row raises tail latency. Only <see cref="OnWalWrite"/> is thread-safe.
/// </summary>
internal sealed class SpareDeleter(IStorageDisk disk, long fileBytes, TimeProvider time)
{
    public const int StepBytes = 4 << 20;

    // The pause after a step, in multiples of the step's duration. To stay out of p99, deleting must delay well under 1% of the writes.
    private const int PauseFactorWithWrites = 400;
    private const int PauseFactorWhenIdle = 20;

    // A pause is at most this divided by the remaining steps, so a large backlog shrinks by about two thirds in this time.
    private static readonly TimeSpan BacklogTime = TimeSpan.FromMinutes(5);

    private string? _path;
    private long _length;
    private long _steppedAt;
    private TimeSpan _pause;
    private volatile bool _hasWalWritten;

    /// <summary>Whether a file is partly deleted.</summary>
    public bool IsBusy => _path is not null;

    /// <summary>How long the thread may sleep before the next step.</summary>
    public TimeSpan IdleWait => IsBusy ? TimeSpan.FromTicks(Math.Max(0, PauseLeft.Ticks)) : StorageThread.IdleWait;

    private TimeSpan PauseLeft => _pause - time.GetElapsedTime(_steppedAt);

    public void OnWalWrite() => _hasWalWritten = true;

    /// <summary>Takes the next file, and renames it to .tmp so that recovery never reuses a truncated file.</summary>
    public void Begin(string spare)
    {
        (_path, _length) = (Path.ChangeExtension(spare, "tmp"), fileBytes);
        disk.Rename(spare, _path);
        disk.SyncDirectory(StorageLayout.WalFolder);
    }

    /// <summary>Frees one step of the file, or all of it if space is short. False during the pause between steps.</summary>
    public bool TryStep(bool isUrgent, int filesWaiting)
    {
        if (!isUrgent && PauseLeft > TimeSpan.Zero)
        {
            return false;
        }

        var started = time.GetTimestamp();
        Truncate(isUrgent ? 0 : Math.Max(0, _length - StepBytes));
        _steppedAt = time.GetTimestamp();

        var wanted = time.GetElapsedTime(started, _steppedAt) * (_hasWalWritten ? PauseFactorWithWrites : PauseFactorWhenIdle);
        var stepsLeft = Math.Max(1, (_length + (filesWaiting * fileBytes)) / StepBytes);
        _pause = TimeSpan.FromTicks(Math.Min(wanted.Ticks, Math.Min(BacklogTime.Ticks / stepsLeft, StorageThread.IdleWait.Ticks)));
        _hasWalWritten = false;
        return true;
    }

    private void Truncate(long length)
    {
        _length = length;
        if (length > 0)
        {
            using var file = disk.Open(_path!, FileUse.Write);
            file.SetLength(length);
            return;
        }

        disk.Delete(_path!);
        disk.SyncDirectory(StorageLayout.WalFolder);
        _path = null;
    }
}
