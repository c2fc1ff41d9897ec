using ClusterLog.Raft;

namespace ClusterLog.Replication.Shards;

/// <summary>Decides when to checkpoint a state machine, and trims the log once a checkpoint is on disk. Runs on the replica's shard.</summary>
internal sealed class ReplicaCheckpoints(Replica replica, LogApplier applier)
{
    /// <summary>
    /// A larger state is not checkpointed until the log has grown by its size. This bounds write amplification.
    /// </summary>
    private const int LargeStateBytes = 16 << 20;

    /// <summary>After so many steps of its pace, a checkpoint is written even if the disk is behind.</summary>
    private const int StepsPerCutPoint = 8;

    /// <summary>Bounds the memory of the cut points that wait for the disk.</summary>
    private const int CutPointStateBytesMax = 256 << 10;

    private int _stateBytes;
    private long _bytesSinceCutPoint;
    private long _bytesSinceCheckpoint;
    private long _entriesSinceCheckpoint;
    private long _lastCheckpointAt;

    // The checkpoint that was handed to storage and is not seen on disk yet; zero when there is none.
    private LogIndex _savingCheckpoint;

    // Whether the log was to be cut while its beginning was on the move.
    private bool _trimsAfterMove;

    public bool NeedsMaintenance => _savingCheckpoint > LogIndex.Zero || _trimsAfterMove || IsCheckpointDueByAge;

    /// <summary>Something was applied that is to be captured after some time, whatever else comes.</summary>
    private bool IsCheckpointDueByAge =>
        _entriesSinceCheckpoint > 0 && replica.Machine.CheckpointPace.AgeMaxMilliseconds < long.MaxValue;

    public void CountForCheckpoint(LogEntry entry)
    {
        _bytesSinceCheckpoint += entry.SizeBytes;
        _entriesSinceCheckpoint++;
    }

    public void SaveCheckpointIfDue()
    {
        var policy = replica.Services.Checkpoints;
        var isDue = _bytesSinceCheckpoint >= Math.Min(policy.BytesMax, replica.Machine.CheckpointPace.BytesMax)
            || _entriesSinceCheckpoint >= policy.EntriesMax;
        if (isDue && (_stateBytes <= LargeStateBytes || _bytesSinceCheckpoint >= _stateBytes))
        {
            SaveCheckpoint();
        }

        TrimAfterCheckpoint();
    }

    /// <summary>Hands the state as of now to storage, which writes it in the background.</summary>
    public void SaveCheckpoint()
    {
        if (replica.IsStopped || replica.Applied < replica.Log.FirstIndex)
        {
            return;
        }

        _bytesSinceCutPoint += _bytesSinceCheckpoint;
        (_bytesSinceCheckpoint, _entriesSinceCheckpoint) = (0, 0);
        _lastCheckpointAt = replica.NowMilliseconds;
        _savingCheckpoint = replica.Applied;
        var checkpoint = applier.Capture();
        _stateBytes = checkpoint.State.Length;
        var isCutPoint = _stateBytes <= CutPointStateBytesMax
            && _bytesSinceCutPoint / StepsPerCutPoint >= replica.Machine.CheckpointPace.BytesMax;
        _bytesSinceCutPoint = isCutPoint ? 0 : _bytesSinceCutPoint;
        replica.Log.SaveCheckpoint(checkpoint, isCutPoint);
    }

    /// <summary>Cuts the log where the state machine wants it, or as soon as that can be.</summary>
    public void Trim()
    {
        _trimsAfterMove = replica.Log.IsStartMoving;
        replica.Machine.TrimLog(replica.Log);
    }

    public void Maintain(long nowMilliseconds)
    {
        SaveCheckpointIfOld(nowMilliseconds);
        TrimAfterCheckpoint();
        TrimAfterMove();
    }

    public void OnSnapshotInstalled()
    {
        _savingCheckpoint = LogIndex.Zero;
        (_bytesSinceCheckpoint, _entriesSinceCheckpoint) = (0, 0);
    }

    private void SaveCheckpointIfOld(long nowMilliseconds)
    {
        if (IsCheckpointDueByAge
            && nowMilliseconds - _lastCheckpointAt >= replica.Machine.CheckpointPace.AgeMaxMilliseconds)
        {
            SaveCheckpoint();
        }
    }

    /// <summary>A checkpoint has reached the disk: the log may need less from now on.</summary>
    private void TrimAfterCheckpoint()
    {
        if (_savingCheckpoint > LogIndex.Zero && replica.Log.LatestCheckpoint?.Index >= _savingCheckpoint)
        {
            _savingCheckpoint = LogIndex.Zero;
            Trim();
        }
    }

    /// <summary>The log could not be cut while its beginning was on the move: tries again when that has ended.</summary>
    private void TrimAfterMove()
    {
        if (_trimsAfterMove && !replica.Log.IsStartMoving)
        {
            Trim();
        }
    }
}
