using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Raft.Membership;
using ClusterLog.Storage;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Replication.Shards;

/// <summary>
/// This broker's member of one group: drives its Raft core, hands what the core wants written to the WAL, sends its
/// messages, and applies what is committed to the group's state machine. Owned by one shard.
/// </summary>
internal sealed partial class Replica
{
    private readonly Shard _shard;
    private readonly RaftCore _core;
    private readonly ReplicaRequests _requests;
    private readonly ReplicaOutbox _outbox;
    private readonly LogApplier _applier;
    private readonly LeaderHandover _handover;
    private readonly LeaderTracker _leaderTracker;
    private readonly MembershipReconciler _reconciler;
    private Configuration? _followersOf;
    private ReplicaId[] _followers = [];

    /// <summary>Starts a replica from what its log holds: the newest checkpoint, and the entries behind it.</summary>
    /// <param name="identity">Which of the group's replicas this is.</param>
    /// <param name="founders">The voters that the group began with: its members until its log says otherwise.</param>
    /// <param name="log">What this replica holds; its own from now on.</param>
    /// <param name="preferred">Who should lead the group; the first of the founders unless given.</param>
    /// <exception cref="InvalidDataException">The checkpoint cannot be read by this version.</exception>
    public Replica(
        Shard shard,
        GroupId group,
        ReplicaId identity,
        IReadOnlyList<ReplicaId> founders,
        PartitionLog log,
        IStateMachine machine,
        Random random,
        ReplicaId preferred = default)
    {
        _shard = shard;
        Group = group;
        Name = shard.Services.NameOf(group);
        Identity = identity;
        Machine = machine;
        Log = log;
        Provenance = new(log.NextOffset);
        Founders = founders;
        var readSeed = (ulong)random.NextInt64();
        var restored = RestoreNewestCheckpoint();
        var hardState = OwnHardState(out var isIdentityUnwritten);
        _core = new RaftCore(
            shard.Services.Raft, identity, Configuration.Of(founders), Log, hardState, restored?.Index ?? LogIndex.Zero, random)
        {
            // Of records usually the leader is asked; of the metadata every broker.
            TellsCommitAtOnce = group == GroupId.Metadata,
            Spares = shard.Messages,
            Links = shard.Services.Peers,
        };
        _requests = new ReplicaRequests(this, _core, readSeed);
        _outbox = new ReplicaOutbox(this, _core, _requests.Proposals, isIdentityUnwritten);
        _applier = new LogApplier(this, shard, _core, _requests);
        if (restored is { } snapshot)
        {
            _applier.ResumeAfter(snapshot);
        }

        var firstChoice = preferred.IsNone ? founders[0] : preferred;
        _handover = new LeaderHandover(this, _core, founders.FirstOrDefault(founder => founder != firstChoice) == identity);
        _handover.Prefer(firstChoice);
        _leaderTracker = new LeaderTracker(this, shard, _core, _requests.Proposals);
        _reconciler = new MembershipReconciler(this, _core);
    }

    public GroupId Group { get; }

    /// <summary>The group's name in messages, such as "orders/0".</summary>
    public string Name { get; }

    /// <summary>Which of the group's replicas this is. A replica that lost its disk comes back as another.</summary>
    public ReplicaId Identity { get; }

    public IStateMachine Machine { get; }

    /// <summary>The voters that the group began with.</summary>
    public IReadOnlyList<ReplicaId> Founders { get; }

    public PartitionLog Log { get; }

    public Provenance Provenance { get; }

    /// <summary>What the replicas of the broker share.</summary>
    public ShardServices Services => _shard.Services;

    /// <summary>The clock of <see cref="CallAt"/>, in milliseconds.</summary>
    public long NowMilliseconds => _shard.NowMilliseconds;

    /// <summary>Why the replica has stopped, or null while it runs.</summary>
    public string? StoppedBecause { get; private set; }

    public bool IsStopped => StoppedBecause is not null;

    /// <summary>The group has let this replica go, and it has ended: it counts for nothing, and is not missed.</summary>
    public bool HasLeft { get; private set; }

    public bool Leads => !IsStopped && _core.Role == RaftRole.Leader;

    /// <summary>
    /// True once the leader has applied the entry that opened its term, and so everything before it: only then does its
    /// state say which batches it has already seen.
    /// </summary>
    public bool IsReadyToServe => Leads && Applied >= _core.TermStartIndex;

    public RaftRole Role => _core.Role;

    public Term Term => _core.Term;

    public LogIndex Commit => _core.Commit;

    public ReplicaId Leader => IsStopped ? ReplicaId.None : _core.Leader;

    /// <summary>The members in force: the latest in the log, committed or not.</summary>
    public Configuration Configuration => _core.Configuration;

    /// <summary>Where <see cref="Configuration"/> stands in the log; zero for the founding one.</summary>
    public LogIndex ConfigurationIndex => _core.ConfigurationIndex;

    /// <summary>The group's other members, learners included.</summary>
    public IReadOnlyList<ReplicaId> Followers
    {
        get
        {
            var configuration = _core.Configuration;
            if (!ReferenceEquals(configuration, _followersOf))
            {
                _followers = configuration.Members.ToArray().Where(member => member != Identity).ToArray();
                _followersOf = configuration;
            }

            return _followers;
        }
    }

    /// <summary>The leader's view of a member; of no meaning on a replica that does not lead.</summary>
    /// <exception cref="ArgumentException">It is no member.</exception>
    public FollowerProgress Progress(ReplicaId member) => _core.Progress(member);

    /// <summary>Consumers read from a follower, so from now on followers learn of commits without waiting for the next append or tick.</summary>
    public void SendCommitsAtOnce() => _core.TellsCommitAtOnce = true;

    /// <summary>Stops the replica for good: it neither votes nor acknowledges any more.</summary>
    public void Fail(Exception reason)
    {
        if (!IsStopped)
        {
            _shard.Services.Logger.ReplicaFailed(Group, Name, Applied, Commit, Term, reason);
            Stop(reason.Message);
            _shard.Announce(new(Group, Term, ReplicaId.None));
            if (ToDamage(reason) is { } damage)
            {
                // Nor may a later start speak in its name. It comes back as another.
                _shard.Services.Storage.Quarantine(Group, damage, Identity.Incarnation);
                _shard.Services.OnDamaged(this, damage.Message);
            }
            else if (Group == GroupId.Metadata)
            {
                _shard.Services.OnMetadataFailed(reason);
            }
        }
    }

    /// <summary>The group has let this replica go: it ends, and says so.</summary>
    public void Leave()
    {
        if (!IsStopped)
        {
            _shard.Services.Logger.ReplicaLeft(Identity, Group, Name);
            HasLeft = true;
            Stop("the partition moved to other brokers");

            // A quiet group would not notice: its members rely on being told.
            _shard.Announce(new(Group, Term, ReplicaId.None));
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
        _leaderTracker.NoteLeader();
        _requests.FailAll(ErrorCode.StorageFailed, $"The replica of {Name} has stopped: {reason}");
        Machine.OnStopped();

        // Others go on, and nobody will say again who leads them.
        _shard.Services.Leaders.OnOwnReplicaStopped(Group, Identity);
    }

    /// <summary>The broker stops: those who wait for a commit cannot be told its outcome any more.</summary>
    public void Close()
    {
        _requests.Proposals.FailWithUnknownOutcome("The broker is stopping");
        Stop("the broker is stopping");
    }

    /// <summary>At the start: takes over the newest state on disk, so that only what came after it is replayed.</summary>
    private RaftSnapshot? RestoreNewestCheckpoint()
    {
        if (Log.LatestCheckpoint is { } checkpoint && Log.ColdView().ReadCheckpoint(checkpoint) is { } snapshot)
        {
            Machine.Restore(snapshot);
            return snapshot;
        }

        return null;
    }

    /// <summary>
    /// What the disk says of this replica. What it says of one that was here before, and left, binds this one in nothing
    /// but the term: a new identity has voted for nobody yet.
    /// </summary>
    private HardState OwnHardState(out bool isUnwritten)
    {
        var found = Log.HardState;
        isUnwritten = found.Incarnation != Identity.Incarnation && !Log.IsBlank;
        if (!isUnwritten)
        {
            return found;
        }

        // Its log may have gone on since it was opened.
        var term = found.Term > Log.LastTerm ? found.Term : Log.LastTerm;
        return found with { Term = term, Vote = ReplicaId.None, Incarnation = Identity.Incarnation };
    }

    /// <summary>What the log is not to be believed for any more; null where nothing is wrong with it.</summary>
    private CorruptLogException? ToDamage(Exception reason) => reason switch
    {
        CorruptLogException damage => damage,

        // It kept its power, but what it committed is the group's no more: it comes back as another, without that.
        RaftInvariantException { LostIndex.Value: > 0 } lost when Machine.MayHaveLost => new CorruptLogException(
            Group, StorageLayout.SegmentsFolder, 0, $"the leader's entry {lost.LostIndex}", "another committed entry")
        {
            LostFrom = lost.LostIndex,
        },
        _ => null,
    };
}
