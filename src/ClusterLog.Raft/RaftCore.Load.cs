namespace ClusterLog.Raft;

/// <content>Timing while the driver has more groups than it can tick on time. It affects liveness only.</content>
internal sealed partial class RaftCore
{
    /// <summary>How much longer timeouts are under load.</summary>
    public const int LoadTimeoutFactor = 4;

    /// <summary>
    /// Set by the driver before a tick. Under load, a late answer is more likely queued than lost, and an election
    /// would add to the queue. So timeouts are <see cref="LoadTimeoutFactor"/> times as long, and an idle group becomes
    /// quiet at once. A replica without a leader campaigns as early as ever.
    /// </summary>
    public bool IsUnderLoad { get; set; }

    private bool CountsTowardsTimeouts =>
        !IsUnderLoad
        || _ticks % LoadTimeoutFactor == 0
        || (Leader.IsNone && Role != RaftRole.Candidate)
        || (Role == RaftRole.Leader && IsMajorityDown());

    /// <summary>Idle ticks after which a leader asks its followers to become quiet.</summary>
    private int IdleTicksBeforeQuiet => IsUnderLoad ? 1 : _options.ElectionTicks;

    /// <summary>Ticks without an answer after which a leader stops waiting for a member that is down.</summary>
    private int SilentTicksBeforeAway => IsUnderLoad ? 2 : _options.ElectionTicks;

    /// <summary>A broker that is down is probed when it is back, so under load it gets no heartbeats.</summary>
    private bool NeedsHeartbeat(ReplicaId member) =>
        !IsUnderLoad || !_down.Contains(new Absence(BrokerOf(member), StoppedIn: null));

    /// <summary>
    /// Ends a vote that only replicas which are down could still decide. Waiting for its timeout would leave the group
    /// without a leader for seconds under load, where two candidates are most likely.
    /// </summary>
    private void RetrySoonIfSplit()
    {
        if (Role != RaftRole.Candidate || !IsUnderLoad)
        {
            return;
        }

        foreach (var voter in Configuration.Voters)
        {
            if (_votes.VoteOf(voter) is null && !IsDown(voter))
            {
                return;
            }
        }

        BecomeFollower(Term, ReplicaId.None);
        _electionTimeout = NextShortTimeout();
    }

    /// <summary>A random election timeout of a few ticks, shorter for replicas that are preferred as leader.</summary>
    private int NextShortTimeout() => _random.Next(1, PeerDownTicksMax + 1) + (Rank() * PeerDownTicksMax);

    private bool IsMajorityDown()
    {
        var (voters, down) = (0, 0);
        foreach (var voter in Configuration.Voters)
        {
            voters++;
            down += IsDown(voter) ? 1 : 0;
        }

        return 2 * down >= voters;
    }
}
