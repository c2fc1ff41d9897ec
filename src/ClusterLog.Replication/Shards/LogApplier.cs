using ClusterLog.Raft;
using ClusterLog.Storage;

namespace ClusterLog.Replication.Shards;

/// <summary>Applies committed entries and installed snapshots to a state machine, from memory or disk. Runs on the replica's shard.</summary>
internal sealed class LogApplier(Replica replica, Shard shard, RaftCore core, ReplicaRequests requests)
{
    /// <summary>Most bytes of entries taken from the log at a time.</summary>
    private const int ApplyBytesMax = 4 << 20;

    private bool _isReadingCold;

    // The commit index as of the last output: the log knows of it, though the core may have gone on in this turn.
    private LogIndex _toApply;

    private Term _appliedTerm;
    private long _appliedOffset;

    // Counts the snapshots installed: what was read from disk before one means nothing any more.
    private int _installs;

    /// <summary>The last entry that the state machine has taken.</summary>
    public LogIndex Applied { get; private set; }

    /// <summary>
    /// True once the entry that opened the present leader's term has been applied here: everything committed before
    /// that leader was elected is then known to this replica.
    /// </summary>
    public bool HasCaughtUp => _appliedTerm == core.Term;

    /// <summary>
    /// Whether this replica proposed the entry that it is applying, or has applied last. That holds for at most one
    /// replica, also if the entry is committed after a leader change, and never in a replay after a restart.
    /// </summary>
    public bool AppliesOwnEntries { get; private set; }

    public ReplicaCheckpoints Checkpoints => field ??= new(replica, this);

    /// <summary>Continues behind a snapshot that the state machine has restored.</summary>
    public void ResumeAfter(RaftSnapshot snapshot) =>
        (Applied, _appliedTerm, _appliedOffset) = (snapshot.Index, snapshot.Term, snapshot.NextOffset);

    /// <summary>The state as of the last applied entry.</summary>
    public RaftSnapshot Capture() =>
        new(Applied, _appliedTerm, _appliedOffset, replica.Log.LatestConfiguration(Applied), replica.Machine.Capture());

    public void CommitTo(LogIndex commit)
    {
        replica.Log.CommitTo(commit);
        _toApply = commit;
    }

    /// <summary>Step 12: applies all that is committed and in memory; what is not is read off the shard first.</summary>
    public void ApplyCommitted()
    {
        while (!_isReadingCold && Applied < _toApply)
        {
            var entries = shard.Applying;
            entries.Clear();
            if (!replica.Log.TryRead(Applied.Next, _toApply, ApplyBytesMax, entries))
            {
                ReadCold();
                return;
            }

            Apply(entries);
            entries.Clear();
        }
    }

    /// <summary>The leader's snapshot has taken the place of the log: the state machine jumps to it.</summary>
    public void Install(RaftSnapshot snapshot)
    {
        var hadCaughtUp = HasCaughtUp;
        replica.Machine.Restore(snapshot);
        ResumeAfter(snapshot);
        AppliesOwnEntries = false;
        replica.Services.Logger.SnapshotInstalled(
            replica.Group, replica.Name, snapshot.Index, snapshot.Term, snapshot.State.Length);
        _installs++;
        _isReadingCold = false;
        Checkpoints.OnSnapshotInstalled();
        requests.Proposals.OnSnapshotInstalled(Applied, snapshot.Term);
        requests.CompleteReads(Applied);
        replica.Machine.OnApplied();
        if (!hadCaughtUp && HasCaughtUp)
        {
            OnCaughtUp();
        }
    }

    /// <summary>
    /// Reads from segments off the shard, and goes on here with what was read; unless the replica has stopped by then, or a snapshot has
    /// taken the place of its log.
    /// </summary>
    /// <param name="read">Runs on a thread of <see cref="ShardServices.ColdReads"/>.</param>
    /// <param name="then">Runs on the shard.</param>
    public void ReadCold<T>(Func<LogReadView, T> read, Action<T> then)
    {
        var (view, installs) = (replica.Log.ColdView(), _installs);
        replica.Services.ColdReads.Enqueue(() =>
        {
            try
            {
                var found = read(view);
                replica.Post(new ColdWork(this, replica, installs, () => then(found)));
            }
            catch (Exception exception)
            {
                // Whatever it is: an exception here would end a worker that all replicas share. What is committed cannot be read, and
                // the replica must not vote or acknowledge on a log that it lacks.
                replica.Post(new ColdWork(this, replica, installs, () => replica.Fail(exception)));
            }
        });
    }

    private void Apply(IReadOnlyList<LogEntry> entries)
    {
        var hadCaughtUp = HasCaughtUp;
        for (var i = 0; i < entries.Count; i++)
        {
            var entry = entries[i];
            if (entry.Index != Applied.Next)
            {
                throw new InvalidOperationException(
                    $"Cannot apply entry {entry.Index} of {replica.Name}: expected entry {Applied.Next}.");
            }

            if (entry.Term != _appliedTerm)
            {
                AppliesOwnEntries = replica.Leads && entry.Term == core.Term;
            }

            replica.Machine.Apply(entry);
            (Applied, _appliedTerm, _appliedOffset) = (entry.Index, entry.Term, entry.NextOffset);
            requests.Proposals.OnApplied(entry);
            Checkpoints.CountForCheckpoint(entry);
        }

        replica.Machine.OnApplied();
        replica.Services.Applied?.OnApplied(replica.Group, Applied);
        requests.CompleteReads(Applied);
        if (!hadCaughtUp && HasCaughtUp)
        {
            OnCaughtUp();
        }

        Checkpoints.SaveCheckpointIfDue();
    }

    private void ReadCold()
    {
        _isReadingCold = true;
        var (first, last) = (Applied.Next, _toApply);
        ReadCold(log => log.ReadFromIndex(first, last, ApplyBytesMax), entries =>
        {
            _isReadingCold = false;
            Apply(entries);
            ApplyCommitted();
        });
    }

    /// <summary>
    /// The entry that opened the leader's term is applied here. Only now are clients sent to that leader: before, it
    /// would have to put them off.
    /// </summary>
    private void OnCaughtUp()
    {
        replica.Services.Leaders.Update(replica.Group, core.Term, core.Leader);
        if (replica.Leads)
        {
            shard.Announce(new(replica.Group, core.Term, core.Leader));
        }
    }

    private sealed class ColdWork(LogApplier applier, Replica replica, int installs, Action then) : IShardWork
    {
        public void Run(Shard shard)
        {
            if (!replica.IsStopped && applier._installs == installs)
            {
                shard.Touch(replica);
                then();
            }
        }
    }
}
