using ClusterLog.Raft;
using ClusterLog.Storage.Checkpoints;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Foundation;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Storage.Wal;

/// <summary>Saves an installed snapshot as a checkpoint file. On a full disk it retries at most once a second.</summary>
/// <param name="outOfSpace">Called when a save fails for lack of space.</param>
internal sealed class SnapshotSaver(
    IStorageDisk disk, StorageOptions options, Action outOfSpace, TimeProvider time, ILogger logger)
{
    private long? _noRoomSince;

    public bool TrySave(GroupProgress progress, RaftSnapshot snapshot)
    {
        if (_noRoomSince is { } since && time.GetElapsedTime(since) < TimeSpan.FromSeconds(1))
        {
            return false;
        }

        try
        {
            CheckpointFiles.Save(
                disk, progress.Group, snapshot, makeFolder: progress.Segments.LastIndex == LogIndex.Zero);
            _noRoomSince = null;
            return true;
        }
        catch (DiskFullException error)
        {
            var name = options.NameOf(progress.Group);
            CheckpointLog.NoRoomForSnapshot(logger, error, progress.Group, name, snapshot.Index);
            _noRoomSince = time.GetTimestamp();
            outOfSpace();
            return false;
        }
    }

    /// <summary>The waiting snapshot is no longer needed.</summary>
    public void Cancel() => _noRoomSince = null;
}
