using ClusterLog.Raft;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Replication.Shards;

/// <summary>
/// Moves a group's leadership: to the preferred leader, or away from a full disk or a stopping broker.
/// </summary>
/// <param name="isSecondChoice">Whether the replica campaigns first when the preferred leader's broker is down.</param>
internal sealed class LeaderHandover(Replica replica, RaftCore core, bool isSecondChoice)
{
    /// <summary>
    /// The first ticks of a replica, in every other of which the group's preferred leader campaigns if there is none:
    /// the others may hear of a new group, or start, a little later. A pre-vote disturbs nobody who has a leader.
    /// </summary>
    private const int FirstCampaignTicks = 6;

    /// <summary>The first choice leads where it can; whoever else leads hands over to it.</summary>
    private const int PreferredPriority = 1;

    /// <summary>Below all others, so that a leader hands over to whoever keeps up.</summary>
    private const int SlowPriority = -1;

    /// <summary>What may be under way to a follower that counts as caught up: it answers within a round trip or two.</summary>
    private const int HandOverInflightBytesMax = 1 << 20;

    /// <summary>Ticks that a replica which has handed over waits for word of its successor.</summary>
    private const int SuccessorTicksMax = 10;

    private ReplicaId _firstChoice;
    private bool _isSlow;
    private int _ticks;
    private int _ticksToSuccessor;

    /// <summary>Who should lead the group.</summary>
    public ReplicaId PreferredLeader => _firstChoice;

    /// <summary>The group's first choice of a leader.</summary>
    public bool IsPreferredLeader => _firstChoice == replica.Identity;

    /// <summary>Whether this replica leads a group that another connected broker could lead.</summary>
    public bool CanBeHandedOver => replica.Leads && replica.Followers.Any(CanLead);

    /// <summary>Whether leadership is on its way to another replica.</summary>
    public bool IsBeingHandedOver => replica.Leads && !core.TransferTarget.IsNone;

    /// <summary>This replica has handed leadership over, and will hear in a moment who has it.</summary>
    public bool AwaitsSuccessor => _ticksToSuccessor > 0 && !replica.IsStopped && !replica.Leads && core.Leader.IsNone;

    /// <summary>Whether this replica is the group's first choice of a leader among the connected brokers.</summary>
    public bool IsFirstConnectedChoice =>
        IsPreferredLeader || (isSecondChoice && !replica.Services.Peers.IsConnected(_firstChoice));

    /// <summary>Whether this replica is the group's first choice of a leader once a broker's is not there.</summary>
    public bool IsFirstChoiceWithout(ReplicaId peer) =>
        IsPreferredLeader || (isSecondChoice && _firstChoice.IsSameBroker(peer));

    /// <summary>
    /// Says who should lead the group: it is the first to campaign where nobody leads, and whoever else leads hands over to
    /// it once it has caught up. Nothing changes when said again.
    /// </summary>
    public void PreferLeader(ReplicaId leader)
    {
        if (!replica.IsStopped && leader != _firstChoice)
        {
            Prefer(leader);
            replica.Touch();
        }
    }

    /// <summary>
    /// Says whether this broker's links are slow. Unless it is the preferred leader, it then does not wait for that
    /// one, which may never catch up over such a link.
    /// </summary>
    public void NoteSlowLinks(bool isSlow)
    {
        if (!replica.IsStopped && !IsPreferredLeader && (isSlow || _isSlow))
        {
            core.SetPriority(replica.Identity, isSlow ? SlowPriority : 0);
            replica.Touch();
        }

        _isSlow = isSlow;
    }

    public void Prefer(ReplicaId leader)
    {
        if (leader != _firstChoice)
        {
            if (!_firstChoice.IsNone)
            {
                core.SetPriority(_firstChoice, 0);
            }

            core.SetPriority(leader, PreferredPriority);
            _firstChoice = leader;
        }
    }

    /// <summary>Hands leadership to a voter, where this replica leads; done, or given up, some time later.</summary>
    public void TransferLeadership(ReplicaId target)
    {
        if (!replica.IsStopped)
        {
            replica.Touch();
            core.TransferLeadership(target);
        }
    }

    /// <summary>
    /// Asks a connected voter to take over, where this replica leads: one that keeps up, so that nobody waits long. Does
    /// nothing where none does, unless <paramref name="anyone"/> is to lead: then it is the most advanced.
    /// </summary>
    /// <param name="wanted">Who is to have it of those who keep up; another of them where that one does not.</param>
    public void HandOver(bool anyone, ReplicaId wanted = default)
    {
        if (!replica.Leads)
        {
            return;
        }

        ReplicaId[] candidates = [.. replica.Followers.Where(CanLead)];
        var ready = ReadyWithMostSpace();
        if (ready.Length > 0)
        {
            // Each group to another of them: to one alone all of this broker's load would go.
            var other = ready[(int)(replica.Group.Value % (ulong)ready.Length)];
            TransferLeadership(ready.Contains(wanted) ? wanted : other);
        }
        else if (anyone && candidates.Length > 0)
        {
            TransferLeadership(candidates.MaxBy(candidate => core.Progress(candidate).Match));
        }
    }

    /// <summary>
    /// Hands over to a voter with more disk space. With none, as when all disks are full, the leader stays.
    /// </summary>
    /// <returns>Whether a transfer has begun.</returns>
    public bool LeaveFullDisk()
    {
        if (ReadyWithMostSpace() is not [var best, ..] || SpaceOf(best) >= replica.Log.Storage.Space)
        {
            return false;
        }

        HandOver(anyone: false, _firstChoice);
        return true;
    }

    /// <summary>Ticks the core, and tracks the handover that this may begin or end.</summary>
    public void Tick(Shard shard)
    {
        TickCore(shard);
        CampaignIfPreferred();
        TickSuccession();
    }

    /// <summary>Campaigns without waiting for a tick, if this is the preferred leader of a group that never had an election.</summary>
    public void CampaignIfNew()
    {
        if (!replica.IsStopped && IsPreferredLeader && replica.Term.Value == 0)
        {
            replica.Touch();
            core.Campaign();
        }
    }

    /// <summary>
    /// Starts a pre-vote without waiting for the election timeout, unless the group has a leader or is about to. A
    /// voter that campaigned would depose its own candidate, which as a new leader ignores the request for its vote.
    /// </summary>
    public void CampaignIfLeaderless()
    {
        var isLeaderless = core is { Role: RaftRole.Follower, Leader.IsNone: true, AwaitsElectionResult: false };
        if (!replica.IsStopped && isLeaderless && !core.IsStorageStalled)
        {
            replica.Touch();
            core.Campaign();
        }
    }

    public void NoteSuccession(bool wasBeingHandedOver)
    {
        if (wasBeingHandedOver && !replica.Leads)
        {
            _ticksToSuccessor = SuccessorTicksMax;
        }
    }

    private ReplicaId[] ReadyWithMostSpace() =>
        [.. replica.Followers.Where(CanLead).Where(KeepsUpClosely).GroupBy(SpaceOf).MinBy(static same => same.Key)
            ?? Enumerable.Empty<ReplicaId>()];

    private DiskSpace SpaceOf(ReplicaId peer) => replica.Services.PeerDisks.SpaceOf(peer, replica.Group);

    private bool CanLead(ReplicaId follower) =>
        replica.Configuration.IsVoter(follower) && replica.Services.Peers.IsConnected(follower);

    /// <summary>All of the log was sent to it, and little of that waits for its answer.</summary>
    private bool KeepsUpClosely(ReplicaId follower)
    {
        var progress = core.Progress(follower);
        return progress.State == FollowerState.Replicate
            && progress.Next > replica.Log.LastIndex
            && progress.InflightBytes <= HandOverInflightBytesMax;
    }

    /// <summary>One tick of the core: it may begin to hand over to whoever is preferred, if the shard has room for that.</summary>
    private void TickCore(Shard shard)
    {
        var wasBeingHandedOver = IsBeingHandedOver;
        core.MayHandOver = replica.Leads && shard.MayHandOver
            && SpaceOf(_firstChoice) <= replica.Log.Storage.Space;
        if (replica.Log.Storage.IsWritingLargeEntries)
        {
            // The other replicas write them too, so another leader would be no faster.
            core.ExcuseStorageDelay();
        }

        core.Tick();
        if (!wasBeingHandedOver && IsBeingHandedOver)
        {
            shard.OnHandoverStarted(replica);
        }

        NoteSuccession(wasBeingHandedOver);
    }

    /// <summary>Spreads leaders as they were placed, at a group's birth and at a start, without waiting for an election timeout.</summary>
    private void CampaignIfPreferred()
    {
        if (!IsPreferredLeader || _ticks >= FirstCampaignTicks)
        {
            return;
        }

        // A candidate that began again would discard the votes that are on their way.
        if (++_ticks % 2 == 0 && core.Leader.IsNone && core.Role != RaftRole.Candidate)
        {
            core.Campaign();
        }
    }

    private void TickSuccession()
    {
        if (_ticksToSuccessor > 0)
        {
            _ticksToSuccessor--;
        }
    }
}
