using ClusterLog.Raft;

namespace ClusterLog.Replication.Shards;

/// <summary>
/// The replicas of a shard that are ticked: all but the quiet ones, so that idle groups cost nothing. A tick reaches a
/// bounded number of them, which bounds the rate of heartbeats. Those that would campaign all at once, after a start or
/// the loss of a broker, wait in the <see cref="ElectionQueue"/>.
/// </summary>
/// <remarks>
/// Why no group sleeps for ever without a leader that works. A replica sleeps only while its core is quiet, which a
/// follower becomes only by its leader's word, and only as long as nothing else reaches it. So let a follower sleep and
/// ask what can become of the leader whose word that was:
/// <list type="number">
/// <item>Its broker dies, or is cut off: the link breaks, or falls silent, and PeerDown wakes the follower.</item>
/// <item>Its replica stops in a living broker: the broker announces that over the same link, in order behind the word;
/// a link on which that finds no room is broken, which leads back to the first case.</item>
/// <item>Its disk hangs or fails. A failed disk stops the broker, or every replica in it: see above. One that hangs hurts
/// nobody while nothing is written; a write wakes the leader, whose core then gives up its place for want of progress,
/// and the followers, who get the entries.</item>
/// <item>It steps down because of a higher term: then the candidate of that term is awake, and so is the leader that
/// was; each campaigns until there is a leader, and a campaign wakes whom it reaches.</item>
/// <item>It lives and is quiet itself: then it works, for the next proposal wakes it.</item>
/// </list>
/// And a leader that waits for a follower which is down, or has stopped, does so awake or was told of it in these ways.
/// Owned by the shard.
/// </remarks>
internal sealed class AwakeReplicas(ShardPacing pacing, RaftOptions raft)
{
    /// <summary>Election timeouts for which the load is remembered, because peers may still be behind.</summary>
    private const int LoadTimeouts = 5;

    /// <summary>Election timeouts for which clients get to catch up after a large failover.</summary>
    private const int FailoverTimeouts = 15;

    private readonly List<Replica> _awake = [];
    private int _waiting;
    private int _loadTicksLeft;
    private int _failoverTicksLeft;

    // The replicas below this position have yet to be ticked in the current pass.
    private int _unticked;

    public ElectionQueue Elections { get; } = new(pacing, raft);

    /// <summary>The replicas that are ticked or are to be ticked soon.</summary>
    public int Count => _awake.Count + _waiting;

    /// <summary>Whether replicas wait for their turn to campaign, or very many have recently.</summary>
    public bool IsFailingOver => _waiting > 0 || _failoverTicksLeft > 0;

    /// <summary>Whether more replicas have recently needed ticks than one tick reaches.</summary>
    public bool IsUnderLoad => _loadTicksLeft > 0;

    /// <summary>Ticks a replica from the next tick on.</summary>
    public void Wake(Replica replica)
    {
        if (replica.Pace == ReplicaPace.Waiting)
        {
            _waiting--;
        }
        else if (replica.Pace == ReplicaPace.Awake)
        {
            return;
        }

        replica.Pace = ReplicaPace.Awake;
        replica.AwakeAt = _awake.Count;
        _awake.Add(replica);
    }

    /// <summary>Ticks a replica once its turn has come. One that waits already keeps its earlier place too.</summary>
    public void WakeInTurn(Replica replica, ElectionPriority priority)
    {
        Elections.Enqueue(replica, priority);
        Sleep(replica);
        replica.Pace = ReplicaPace.Waiting;
        _waiting++;
    }

    /// <summary>Ticks a replica no more.</summary>
    public void Sleep(Replica replica)
    {
        if (replica.Pace == ReplicaPace.Waiting)
        {
            // Its place in the queue is passed over when it comes up.
            _waiting--;
        }
        else if (replica.Pace == ReplicaPace.Awake)
        {
            var last = _awake[^1];
            _awake[replica.AwakeAt] = last;
            last.AwakeAt = replica.AwakeAt;
            _awake.RemoveAt(_awake.Count - 1);
        }

        replica.Pace = ReplicaPace.Asleep;
    }

    /// <summary>Stops ticking a replica that has become quiet.</summary>
    public void SleepIfQuiet(Replica replica)
    {
        if (replica.Pace != ReplicaPace.Asleep && replica.IsQuiet && !replica.IsActive)
        {
            Sleep(replica);
            replica.TrimExcess();
        }
    }

    /// <summary>Ticks the replicas that are in an election, and the next of the others.</summary>
    public void Tick(long nowMilliseconds)
    {
        _loadTicksLeft = Count > pacing.ReplicasPerTickMax
            ? LoadTimeouts * raft.ElectionTicks
            : Math.Max(0, _loadTicksLeft - 1);
        _failoverTicksLeft = _waiting > pacing.ReplicasPerTickMax
            ? FailoverTimeouts * raft.ElectionTicks
            : Math.Max(0, _failoverTicksLeft - 1);
        Elections.Advance(this);
        Elections.TickInFlight(nowMilliseconds);

        // From the end, so that one that falls asleep is replaced by one that has been ticked.
        var takesTurns = _awake.Count > pacing.ReplicasPerTickMax;
        var isNewPass = _unticked == 0 || !takesTurns;
        _unticked = isNewPass ? _awake.Count : Math.Min(_unticked, _awake.Count);
        for (var left = pacing.ReplicasPerTickMax; left > 0 && _unticked > 0;)
        {
            var replica = _awake[--_unticked];
            if (!replica.HasElectionSlot)
            {
                left--;
                Shard.Guard(replica, nowMilliseconds, static (ticking, now) => ticking.Tick(now));
                SleepIfQuiet(replica);

                // Ticked only once per pass, a failed election would take many times as long to be repeated.
                if (takesTurns && _waiting == 0 && replica is { Pace: ReplicaPace.Awake, Leader.IsNone: true })
                {
                    Elections.OfferSpareSlot(replica);
                }
            }
        }
    }
}
