using ClusterLog.Storage;
using ClusterLog.Storage.Foundation;
using ClusterLog.Storage.Wal;

namespace ClusterLog.Replication.Shards;

/// <content>What goes to the disks, and what becomes of the replicas of one that fails.</content>
internal sealed partial class Shard
{
    /// <summary>A disk may be full for a moment while a WAL file is recycled, which is not worth an election.</summary>
    private const int FullSecondsBeforeHandover = 3;

    private readonly HashSet<StorageEngine> _failed = [];
    private int _fullSeconds;
    private ShardWrites?[] _writes = [];

    /// <summary>Stops the replicas of directories that have failed: nothing of theirs may be acknowledged any more.</summary>
    public void StopFailed()
    {
        foreach (var storage in Services.Storage.Engines)
        {
            if (storage.Failure is { } failure && !_failed.Contains(storage))
            {
                OnStorageFailed(storage, failure);
            }
        }
    }

    /// <summary>Stops the replicas of one such directory, and the broker where it was the last.</summary>
    public void OnStorageFailed(StorageEngine storage, Exception error)
    {
        _failed.Add(storage);
        var goesOn = Services.Storage.Failure is null;
        foreach (var replica in _replicas.Values.Where(replica => replica.Log.Storage == storage && !replica.IsStopped))
        {
            replica.Fail(error);
            if (goesOn)
            {
                Services.OnDirectoryFailed(replica, error.Message);
            }
        }

        if (!goesOn)
        {
            Services.OnStorageFailed(error);
        }
    }

    /// <summary>
    /// Hands over the leaderships on full disks, a limited number at a time. Called about once a second.
    /// </summary>
    public void LeaveFullDisks()
    {
        _fullSeconds = Services.Storage.HasFullDirectory ? Math.Min(_fullSeconds + 1, FullSecondsBeforeHandover) : 0;
        if (_fullSeconds < FullSecondsBeforeHandover)
        {
            return;
        }

        var left = Services.Pacing.ElectionsPerTickMax;
        foreach (var replica in _replicas.Values)
        {
            if (replica is { Leads: true, IsBeingHandedOver: false, Log.Storage.State: StorageState.Full }
                && replica.LeaveFullDisk()
                && --left == 0)
            {
                return;
            }
        }
    }

    // What this turn writes, for each directory.
    private WalSubmission SubmissionTo(StorageEngine storage)
    {
        if (storage.Ordinal >= _writes.Length)
        {
            Array.Resize(ref _writes, storage.Ordinal + 1);
        }

        return (_writes[storage.Ordinal] ??= new ShardWrites(Inbox, storage)).Submission;
    }

    private void Submit()
    {
        foreach (var writes in _writes)
        {
            writes?.Submit();
        }
    }
}
