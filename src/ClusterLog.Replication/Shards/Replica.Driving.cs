using ClusterLog.Raft;
using ClusterLog.Storage.Wal;

namespace ClusterLog.Replication.Shards;

/// <content>What the shard calls: inputs for the core, and the routing of its outputs.</content>
internal sealed partial class Replica
{
    /// <summary>The group has nothing to do, and ticks would do nothing to it; or this replica has stopped.</summary>
    public bool IsQuiet => IsStopped || (_core.IsQuiet && _requests.IsEmpty && !Machine.HasParked);

    /// <summary>There is lazy work to do, now or a little later.</summary>
    public bool NeedsMaintenance => !IsStopped && (Log.NeedsMaintenance || _applier.Checkpoints.NeedsMaintenance);

    /// <summary>For the shard: true while the replica is on its list of this turn.</summary>
    public bool IsActive { get; set; }

    /// <summary>For the shard: true while the replica is on its list of those to maintain.</summary>
    public bool IsMaintained { get; set; }

    /// <summary>For the shard: true while the replica is among those whose logs hold entries in memory.</summary>
    public bool IsTailHolder { get; set; }

    /// <summary>For the shard: what the replica was last counted as.</summary>
    public ReplicaSummary Counted { get; set; }

    /// <summary>For the shard: how the replica's clock goes.</summary>
    public ReplicaPace Pace { get; set; }

    /// <summary>For the shard: true while the replica counts among the elections in flight.</summary>
    public bool HasElectionSlot { get; set; }

    /// <summary>For the shard: where the replica stands among those awake, if it does.</summary>
    public int AwakeAt { get; set; }

    /// <summary>For the shard: when the state machine is to be called; <see cref="long.MaxValue"/> for never.</summary>
    public long DueAt { get; set; } = long.MaxValue;

    public void Tick(long nowMilliseconds)
    {
        if (IsStopped)
        {
            return;
        }

        // A leader that changes its members must stay awake between the steps.
        _core.IsUnderLoad = _shard.IsUnderLoad && !(Leads && _reconciler.HasWork);
        _handover.Tick(_shard);
        _reconciler.Tick();
        _requests.ExpireOlderThan(nowMilliseconds);
        if (_core.HasOutput || Machine.HasParked)
        {
            _shard.Touch(this);
        }
    }

    /// <summary>Writes lazily what is due; about once a second.</summary>
    public void Maintain(long nowMilliseconds, bool flushesByAge)
    {
        if (!IsStopped)
        {
            Log.Maintain(nowMilliseconds, flushesByAge);
            _applier.Checkpoints.Maintain(nowMilliseconds);
        }
    }

    /// <inheritdoc cref="LeaderHandover.LeaveFullDisk"/>
    public bool LeaveFullDisk() => _handover.LeaveFullDisk();

    public void Step(RaftMessage message)
    {
        if (!IsStopped)
        {
            _shard.Touch(this);
            var wasBeingHandedOver = IsBeingHandedOver;
            if (message is AppendRequest append)
            {
                Provenance.OnAppend(append, Log);
            }

            _core.Step(message);
            _handover.NoteSuccession(wasBeingHandedOver);
            if (message is PreVoteRequest request)
            {
                _shard.OnPreVote(this, request);
            }
        }
    }

    /// <summary>A broker can be reached again; whichever of its replicas is in the group may be.</summary>
    public void PeerUp(ReplicaId peer)
    {
        if (!IsStopped)
        {
            _core.PeerUp(peer);
        }
    }

    /// <summary>The leader's broker may have failed.</summary>
    public void SuspectLeader()
    {
        _shard.Touch(this);
        _core.SuspectLeader();
    }

    /// <summary>A broker cannot be reached, or its replica of this group has stopped, in a term.</summary>
    public void PeerDown(ReplicaId peer, Term? stoppedIn = null)
    {
        if (!IsStopped)
        {
            _core.PeerDown(peer, stoppedIn);
        }
    }

    /// <summary>Step 10: takes the core's outputs until it has none, adding what must be written to the turn's submission.</summary>
    public void EndTurn(WalSubmission submission)
    {
        do
        {
            while (!IsStopped && _core.HasOutput)
            {
                TakeOutput(submission);
            }
        }
        while (_reconciler.ReconcileMembers() || ServeParked());
    }

    /// <inheritdoc cref="ReplicaOutbox.OnDurable"/>
    public void OnDurable(DurableToken written)
    {
        if (!IsStopped)
        {
            _shard.Touch(this);
            _outbox.OnDurable(written);
        }
    }

    /// <summary>The group has fallen quiet: lets go of the room that its busier times have left.</summary>
    public void TrimExcess()
    {
        _core.TrimExcess();
        _outbox.TrimExcess();
        _requests.TrimExcess();
    }

    private void TakeOutput(WalSubmission submission)
    {
        var output = _core.TakeOutput(_shard.IsBusy);
        if (output.Snapshot is { } snapshot)
        {
            Provenance.OnSnapshot(snapshot);
            _applier.Install(snapshot);
        }

        foreach (var message in output.Messages)
        {
            _outbox.Send(message);
        }

        _outbox.AwaitDisk(output, submission);
        foreach (var load in output.Loads)
        {
            new CatchUpLoader(this, _core, load.Peer).Load(load);
        }

        foreach (var peer in output.SnapshotsWanted)
        {
            new CatchUpLoader(this, _core, peer).LoadSnapshot();
        }

        if (output.StateChanged || output.ConfigurationChanged)
        {
            _reconciler.LookAgain();
        }

        if (output.StateChanged)
        {
            _leaderTracker.OnStateChanged();
        }

        _applier.CommitTo(output.Commit);
        _requests.AnswerReads(output);
        _core.Reuse(output);
        _applier.ApplyCommitted();
    }

    /// <summary>At the end of a turn: serves those who waited for a leader; true when there is something new to write.</summary>
    private bool ServeParked()
    {
        if (!Machine.HasParked)
        {
            return false;
        }

        Machine.ServeParked(NowMilliseconds);
        return !IsStopped && _core.HasOutput;
    }
}
