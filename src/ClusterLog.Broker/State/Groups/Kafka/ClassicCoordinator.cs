using System.Collections.Immutable;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Groups.Growth;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.State.Groups.Kafka;

/// <summary>
/// The leader's side of classic groups: waiting joins and syncs, phase deadlines and issued member ids. None of it is replicated; after a
/// failover clients retry and deadlines start again. Owned by the shard.
/// </summary>
internal sealed class ClassicCoordinator(GroupCoordinator coordinator, SessionTable sessions, GroupOptions options)
{
    /// <summary>Beyond this the oldest id is forgotten, and its client asks for another.</summary>
    private const int IssuedMax = 4_096;
    private const long RetryMilliseconds = 2_000;

    private readonly Dictionary<string, Rebalance> _rebalances = new(StringComparer.Ordinal);
    private readonly OrderedDictionary<string, string> _issued = new(StringComparer.Ordinal);
    private readonly MixedGroupCoordinator _mixed = new(coordinator, sessions);

    /// <summary>When <see cref="Run"/> is next due; <see cref="long.MaxValue"/> for never.</summary>
    public long LookAt { get; private set; } = long.MaxValue;

    private long Now => coordinator.Replica.NowMilliseconds;

    /// <summary>Allows one join as a new member under this id.</summary>
    public string Issue(string group, string memberId)
    {
        if (_issued.Count == IssuedMax)
        {
            _issued.RemoveAt(0);
        }

        _issued[memberId] = group;
        return memberId;
    }

    public void Join(KafkaGroupWork<Task<ClassicView>> work, string group, MemberInfo info, bool isNew)
    {
        isNew |= _issued.Remove(info.Id, out var issuedFor) && issuedFor == group;
        var join = new KafkaJoinCommand(group, info, isNew, coordinator.UnixNow, coordinator.Limits);
        work.Propose(
            GroupMigration.Allow(join, coordinator.Find(group), coordinator.Metadata),
            _ => WaitAsync(group, info.Id, isSync: false));
    }

    public void Sync(KafkaGroupWork<Task<ClassicView>> work, string name, MemberClaim claim, ImmutableArray<(string, ClassicAssignment)> assignments)
    {
        var group = coordinator.Find(name);
        if (group is { Classic: null } && KafkaRules.RefuseGeneration(group, claim) is null)
        {
            _mixed.Sync(work, name, claim);
        }
        else if (KafkaRules.RefuseSync(group, claim) is { } refusal)
        {
            work.Refuse(refusal);
        }
        else if (group!.Classic!.Phase == ClassicPhase.Syncing && group.Members[claim.MemberId].Number == group.Classic.Leader)
        {
            if (coordinator.Gate.Withhold(name) is { } withheld)
            {
                assignments = ImmutableArray.CreateRange(
                    assignments, one => (one.Item1, AssignmentFilter.Without(one.Item2, withheld)));
            }

            work.Propose(new SyncCommand(name, claim, coordinator.Limits.BytesMax, assignments), _ => WaitAsync(name, claim.MemberId, isSync: true));
        }
        else
        {
            work.Complete(WaitAsync(name, claim.MemberId, isSync: true));
        }
    }

    public GroupResult Heartbeat(string name, MemberClaim claim)
    {
        var group = coordinator.Find(name);
        if (KafkaRules.RefuseGeneration(group, claim) is { } refusal)
        {
            return refusal;
        }

        if (group!.Classic is null)
        {
            return _mixed.Heartbeat(name, claim);
        }

        sessions.Find(name, claim.MemberId)?.Renew(Now);

        // The leader's rejoin starts a rebalance.
        var isLeader = group.Members[claim.MemberId].Number == group.Classic.Leader;
        var mustJoin = group.Classic.IsJoining || (isLeader && coordinator.Gate.NeedsRebalance(name));
        return mustJoin ? KafkaRules.RebalanceInProgress : GroupResult.Done;
    }

    /// <summary>
    /// Empties a group whose sessions have all ended, without the grace period of <see cref="SessionTable"/>. Static members never leave,
    /// so Kafka tools wait for exactly one session timeout before they delete a group.
    /// </summary>
    public void ExpireIfAbandoned(string name)
    {
        if (coordinator.Find(name) is { Classic: not null, Members: { Count: > 0 } members }
            && members.Keys.All(id => sessions.Find(name, id) is { IsWaiting: false } session && session.EndsAt <= Now))
        {
            coordinator.Propose(new LeaveCommand(name, [.. members.Keys], IsExpired: true, coordinator.UnixNow));
        }
    }

    /// <summary>A group has changed: answers the waits that are over, and times the new phase.</summary>
    public void Follow(string name, ConsumerGroup? group)
    {
        if (_rebalances.TryGetValue(name, out var rebalance))
        {
            rebalance.Waiters.RemoveAll(waiter => TryAnswer(group, waiter));
        }

        if (group?.Classic is not { Phase: not (ClassicPhase.Empty or ClassicPhase.Stable) } classic)
        {
            _rebalances.Remove(name);
            return;
        }

        rebalance ??= _rebalances[name] = new();
        if (rebalance.PhaseAt != classic.PhaseAt)
        {
            var timeout = group.Members.Values.Max(static member => member.Info.Kafka!.RebalanceMs);
            rebalance.PhaseAt = classic.PhaseAt;
            rebalance.DueAt = Now + (classic.Phase == ClassicPhase.Gathering ? Math.Min(timeout, (long)options.KafkaInitialDelay.TotalMilliseconds) : timeout);
            LookAt = Math.Min(LookAt, rebalance.DueAt);
        }
    }

    public void Run(long nowMilliseconds)
    {
        if (LookAt > nowMilliseconds)
        {
            return;
        }

        LookAt = long.MaxValue;
        foreach (var (name, rebalance) in _rebalances)
        {
            if (rebalance.DueAt <= nowMilliseconds)
            {
                rebalance.DueAt = nowMilliseconds + RetryMilliseconds;
                coordinator.Propose(new PhaseTimeoutCommand(name, rebalance.PhaseAt, coordinator.UnixNow));
            }

            LookAt = Math.Min(LookAt, rebalance.DueAt);
        }
    }

    /// <summary>This replica no longer leads.</summary>
    public void Clear()
    {
        foreach (var waiter in _rebalances.Values.SelectMany(static rebalance => rebalance.Waiters))
        {
            waiter.SetException(Moved());
        }

        _rebalances.Clear();
        _issued.Clear();
        LookAt = long.MaxValue;
    }

    private Task<ClassicView> WaitAsync(string name, string memberId, bool isSync)
    {
        if (sessions.Find(name, memberId) is not { } session)
        {
            return Task.FromException<ClassicView>(Moved());
        }

        var group = coordinator.Find(name)!;
        var waiter = new Waiter(session, isSync ? group.Classic!.Generation : null);
        if (!TryAnswer(group, waiter))
        {
            // A retry replaces the earlier request, so a member waits at most once.
            var waiters = _rebalances[name].Waiters;
            waiters.RemoveAll(earlier => earlier.Session == session && earlier.TrySetException(KafkaRules.RebalanceInProgress.ToException()));
            waiters.Add(waiter);
            session.IsWaiting = true;
        }

        return waiter.Task;
    }

    private bool TryAnswer(ConsumerGroup? group, Waiter waiter)
    {
        var member = waiter.Session.Member;
        var refusal = waiter.SyncGeneration is { } generation
            ? KafkaRules.RefuseSync(group, new(member.Info.Id, member.Info.InstanceId, generation))
            : KafkaRules.RefuseMember(group, member.Info.Id, member.Info.InstanceId);
        if (refusal is not null)
        {
            waiter.SetException(refusal.ToException());
        }
        else if (group!.Classic is not { } classic)
        {
            waiter.SetResult(_mixed.ViewOf(member));
        }
        else if (waiter.SyncGeneration is null ? classic.IsJoining : classic.Phase == ClassicPhase.Syncing)
        {
            return false;
        }
        else
        {
            waiter.SetResult(ClassicView.Of(group, member));
        }

        waiter.Session.IsWaiting = false;
        sessions.Renew(waiter.Session, Now);
        return true;
    }

    private BrokerException Moved() => new(ErrorCode.NotLeader, $"This broker no longer leads {coordinator.Address}.");

    private sealed class Rebalance
    {
        public long PhaseAt { get; set; }

        public long DueAt { get; set; }

        public List<Waiter> Waiters { get; } = [];
    }

    private sealed class Waiter(Session session, int? syncGeneration) : TaskCompletionSource<ClassicView>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public Session Session => session;

        /// <summary>Null for a join.</summary>
        public int? SyncGeneration => syncGeneration;
    }
}
