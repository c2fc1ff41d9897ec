using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Storage;

namespace ClusterLog.Broker.Replication.Shards;

/// <content>The end of a replica: by damage, by a fault, or with its broker.</content>
internal sealed partial class Replica
{
    /// <summary>Stops the replica for good: it neither votes nor acknowledges any more.</summary>
    public void Fail(Exception reason)
    {
        if (!IsStopped)
        {
            _shard.Services.Logger.ReplicaFailed(Group, Applied, Commit, Term, reason);
            Stop(reason.Message);
            _shard.Announce(new(Group, Term, ReplicaId.None));
            if (ToDamage(reason) is { } damage)
            {
                // Nor may a later start speak in its name. It comes back as another.
                _shard.Services.Storage.Quarantine(Group, damage, Identity.Incarnation);
                _shard.Services.OnDamaged(this, damage.Message);
            }
        }
    }

    public void Stop(string reason)
    {
        if (IsStopped)
        {
            return;
        }

        _shard.Touch(this);
        StoppedBecause = reason;
        NoteLeader();
        _proposals.FailAll(ErrorCode.StorageFailed, $"The replica of group {Group} has stopped: {reason}");
        _reads?.FailAll(ErrorCode.StorageFailed, $"The replica of group {Group} has stopped: {reason}");
        Machine.OnStopped();

        // Others go on, and nobody will say again who leads them.
        _shard.Services.Leaders.ForgetLeader(Group, Identity);
    }

    /// <summary>The broker stops: those who wait for a commit cannot be told its outcome any more.</summary>
    public void Close()
    {
        _proposals.FailWithUnknownOutcome("The broker is stopping");
        Stop("the broker is stopping");
    }

    /// <summary>What the log is not to be believed for any more; null where nothing is wrong with it.</summary>
    private CorruptLogException? ToDamage(Exception reason) => reason switch
    {
        CorruptLogException damage => damage,

        // It kept its power, but what it committed is the group's no more: it comes back as another, without that.
        RaftInvariantException { LostIndex.Value: > 0 } lost when Machine.MayHaveLost => new CorruptLogException(
            Group, StorageLayout.SegmentsFolder, 0, $"entry {lost.LostIndex} as the leader has it", "another, committed")
        {
            LostFrom = lost.LostIndex,
        },
        _ => null,
    };

    private bool RefuseStopped(Proposal proposal)
    {
        if (IsStopped)
        {
            proposal.Fail(ErrorCode.StorageFailed, $"The replica of group {Group} has stopped: {StoppedBecause}");
        }

        return IsStopped;
    }
}
