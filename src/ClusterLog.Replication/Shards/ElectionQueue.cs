using ClusterLog.Raft;

namespace ClusterLog.Replication.Shards;

/// <summary>
/// Decides when a shard's leaderless replicas may campaign. The number of elections in flight is bounded, so their rate
/// follows the rate at which the cluster completes them. Owned by the shard.
/// </summary>
internal sealed class ElectionQueue(ShardPacing pacing, RaftOptions raft)
{
    /// <summary>A slot is freed after this many timeouts, so groups without a majority block no others.</summary>
    private const int TimeoutsPerSlot = 2;

    // All three may hold replicas that no longer wait. Those are skipped.
    private readonly Queue<Entry> _urgent = new();
    private readonly Queue<Entry> _firstChoice = new();

    // Another broker campaigns for these groups, oldest first. Starting at the other end avoids split votes with it.
    private readonly Stack<Entry> _others = new();
    private readonly List<Entry> _inFlight = [];
    private long _ticks;

    /// <summary>How many more elections or transfers may start now.</summary>
    public int FreeSlots => pacing.ElectionsMax - _inFlight.Count;

    public void Enqueue(Replica replica, ElectionPriority priority)
    {
        // One that moves up from another queue has waited long enough.
        var entry = new Entry(replica, replica.Pace == ReplicaPace.Waiting ? int.MinValue : _ticks);
        switch (priority)
        {
            case ElectionPriority.Urgent:
                _urgent.Enqueue(entry);
                break;
            case ElectionPriority.FirstChoice:
                _firstChoice.Enqueue(entry);
                break;
            default:
                _others.Push(entry);
                break;
        }
    }

    /// <summary>Gives a replica a slot until its group has a leader that is not being replaced.</summary>
    public void TakeSlot(Replica replica)
    {
        if (!replica.HasElectionSlot)
        {
            replica.HasElectionSlot = true;
            _inFlight.Add(new Entry(replica, _ticks));
        }
    }

    /// <summary>Half of the slots stay free, because groups without a majority would keep asking for them.</summary>
    public void OfferSpareSlot(Replica replica)
    {
        if (_inFlight.Count < pacing.ElectionsMax / 2)
        {
            TakeSlot(replica);
        }
    }

    /// <summary>Frees the slots of finished elections, and wakes waiting replicas to fill them.</summary>
    public void Advance(AwakeReplicas awake)
    {
        _ticks++;
        FreeFinished();
        var room = Math.Min(pacing.ElectionsPerTickMax, FreeSlots);
        while (room > 0 && TryDequeue(out var next, out var priority))
        {
            var replica = next.Replica;
            if (replica.Pace != ReplicaPace.Waiting)
            {
                continue;
            }

            // The leader plan has changed while it waited. Winning now would only cost a transfer later.
            if (priority != ElectionPriority.Other && next.Preferred != replica.PreferredLeader
                && !replica.IsPreferredLeader)
            {
                _others.Push(next);
                continue;
            }

            room--;
            awake.Wake(replica);
            TakeSlot(replica);

            // Its election timeout has passed in the queue. Another one would only keep the slot idle.
            if (_ticks - next.Since > raft.ElectionTicks
                && (priority != ElectionPriority.Other || replica.IsFirstConnectedChoice))
            {
                Shard.Guard(replica, 0, static (overdue, _) => overdue.CampaignIfLeaderless());
            }
        }
    }

    /// <summary>Ticks the replicas that have a slot.</summary>
    public void TickInFlight(long nowMilliseconds)
    {
        for (var i = 0; i < _inFlight.Count; i++)
        {
            Shard.Guard(_inFlight[i].Replica, nowMilliseconds, static (electing, now) => electing.Tick(now));
        }
    }

    private void FreeFinished()
    {
        var kept = 0;
        for (var i = 0; i < _inFlight.Count; i++)
        {
            var (replica, since) = (_inFlight[i].Replica, _inFlight[i].Since);
            replica.HasElectionSlot = replica.Pace == ReplicaPace.Awake
                && (replica.Leader.IsNone || replica.IsBeingHandedOver)
                && _ticks - since < TimeoutsPerSlot * raft.ElectionTicks;
            if (replica.HasElectionSlot)
            {
                _inFlight[kept++] = _inFlight[i];
            }
        }

        _inFlight.RemoveRange(kept, _inFlight.Count - kept);
    }

    private bool TryDequeue(out Entry next, out ElectionPriority priority)
    {
        priority = _urgent.Count > 0 ? ElectionPriority.Urgent
            : _firstChoice.Count > 0 ? ElectionPriority.FirstChoice
            : ElectionPriority.Other;
        return _urgent.TryDequeue(out next) || _firstChoice.TryDequeue(out next) || _others.TryPop(out next);
    }

    /// <param name="Replica">The replica.</param>
    /// <param name="Since">The tick at which it began to wait, or got its slot.</param>
    private readonly record struct Entry(Replica Replica, long Since)
    {
        /// <summary>The group's preferred leader at that time.</summary>
        public ReplicaId Preferred { get; } = Replica.PreferredLeader;
    }
}
