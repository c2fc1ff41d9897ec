using System.Collections.Concurrent;
using System.Collections.Immutable;
using ClusterLog.Broker.Controllers.Paths;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Threads;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Balancing;

/// <summary>
/// Tells this broker's replicas who is to lead their groups, by a <see cref="LeaderPlan"/>: the brokers that are
/// connected and not full, draining, stopping or behind a broken path share the leaders. A leader hands over by
/// Raft's own preferences, once the one that is to lead has caught up, and so many groups in a tick. A change is looked at
/// once nothing has changed for a while; that a broker stops, at once. Safe for use by many threads.
/// </summary>
internal sealed class LeaderBalancer : IAsyncDisposable
{
    /// <summary>How long nothing must have changed before leaders move: a broker that comes and goes is not worth it.</summary>
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(2);

    /// <summary>Where there is always something new, this is long enough.</summary>
    private static readonly TimeSpan SettleTimeMax = TimeSpan.FromSeconds(10);

    /// <summary>How often those are looked at again whose partitions were in use.</summary>
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan NoticeTimeout = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentDictionary<int, bool> _leaving = new();
    private readonly Rounds _rounds;
    private readonly Rounds _diskRounds;
    private readonly int _broker;
    private readonly IMetadataGroup _metadata;
    private readonly IShardSet _shards;
    private readonly IPeerRequests _peers;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private View? _seen;
    private View? _applied;
    private long _seenAt;
    private long _appliedAt;
    private long _steeredAt;
    private bool _hasPutOff;
    private volatile RackFindings _findings = RackFindings.None;

    // The replicas were told something else since: it may be that the brokers are the same again.
    private volatile bool _isOvertaken;

    public LeaderBalancer(
        int broker, IMetadataGroup metadata, IShardSet shards, IPeerRequests peers, TimeProvider time, ILogger logger)
    {
        (_broker, _metadata, _shards, _peers, _time, _logger) = (broker, metadata, shards, peers, time, logger);
        _appliedAt = time.GetTimestamp();
        _rounds = new Rounds(Interval, time, _ => LookAsync(), logger.BalancingEnded);
        Disks = new DiskReporter(
            shards.Services, shards, peers, () => DiskReportReceivers(), () => metadata.Snapshot.ByGroup.Keys);
        _diskRounds = new Rounds(DiskReporter.Interval, time, Disks.RunOnceAsync, logger.BalancingEnded);
    }

    public DiskReporter Disks { get; }

    /// <summary>The connected peers that understand a <see cref="DiskReport"/>.</summary>
    public Func<IEnumerable<ReplicaId>> DiskReportReceivers { get; init; } = static () => [];

    public required PathMonitor Paths { get; init; }

    /// <summary>The brokers that are far away or have thin links.</summary>
    public Func<HashSet<int>> SlowBrokers { get; init; } = static () => [];

    /// <summary>Why this broker leads nothing although it has no problem, or null.</summary>
    public string? IdleReason => _findings.Idle;

    /// <summary>Only the controller speaks of the whole cluster, so that a status says it once.</summary>
    public IEnumerable<string> Warnings =>
        new[] { _findings.Outvoted, _metadata.Leader.Value == _broker ? _findings.Unplaced : null }.OfType<string>();

    /// <summary>Begins to look. Once.</summary>
    public void Start()
    {
        _rounds.Start();
        _diskRounds.Start();
    }

    /// <summary>A peer has connected: whatever it was about to do, it has begun anew.</summary>
    public void OnPeerUp(ReplicaId peer) => _leaving.TryRemove(peer.Value, out _);

    /// <summary>A peer says that it is about to stop: from when this returns, nothing is handed over to it.</summary>
    public NoFields OnLeaving(ReplicaId peer)
    {
        _leaving[peer.Value] = true;
        _isOvertaken = true;
        _shards.PostToAll(new PreferWork(PlanNow()));
        return new();
    }

    /// <summary>Tells the peers that this broker is about to stop; answers who is to lead instead.</summary>
    public async Task<LeaderPlan> LeaveAsync(CancellationToken cancellationToken)
    {
        _leaving[_broker] = true;
        await Task.WhenAll(_metadata.Snapshot.Brokers.Keys
            .Where(broker => broker != _broker && _peers.IsConnected(new ReplicaId(broker)))
            .Select(broker => TellAsync(new ReplicaId(broker), cancellationToken)));
        return PlanNow();
    }

    public async ValueTask DisposeAsync()
    {
        await _rounds.DisposeAsync();
        await _diskRounds.DisposeAsync();
    }

    /// <summary>One round. From the rounds alone, or from whoever has not started them.</summary>
    public async Task LookAsync()
    {
        var view = ViewNow();
        if (!view.IsSameAs(_seen))
        {
            (_seen, _seenAt) = (view, _time.GetTimestamp());
        }

        // A broken path has already lasted for seconds when it is reported.
        var isSettled = (view.IsDiverted && _applied?.IsDiverted != true)
            || _time.GetElapsedTime(_seenAt) >= SettleTime;
        var isNew = (_isOvertaken || !view.IsSameAs(_applied))
            && (isSettled || _time.GetElapsedTime(_appliedAt) >= SettleTimeMax);
        if (isNew || (_hasPutOff && _time.GetElapsedTime(_appliedAt) >= RetryInterval))
        {
            await ApplyAsync(isNew);
        }
        else if (_applied is { SteersController: true } && _time.GetElapsedTime(_steeredAt) >= RetryInterval)
        {
            // A change of the metadata's voters resets its preferred leader.
            await SteerControllerAsync(_applied);
        }
    }

    private async Task ApplyAsync(bool isNew)
    {
        // In this order: who leaves from now on is in the view, or what is applied is overtaken.
        _isOvertaken = false;
        var view = ViewNow();
        var plan = view.Plan();
        var wasSteered = _applied?.SteersController == true;
        (_applied, _appliedAt) = (view, _time.GetTimestamp());
        var putOff = await _shards.AskAllAsync(shard => PreferWork.Prefer(shard, plan));
        if (view.SteersController || wasSteered)
        {
            await SteerControllerAsync(view);
        }

        _hasPutOff = putOff.Any(static any => any);
        if (isNew)
        {
            var ordered = plan.Counts.OrderBy(static pair => pair.Key).ToList();
            var counts = string.Join(", ", ordered.Select(static pair => $"{pair.Key}: {pair.Value}"));
            var shares = string.Join(", ", ordered.Select(static pair => $"{pair.Value} on broker {pair.Key}"));
            _logger.LeadersPlanned(counts, shares);
            Note(RackFindings.Of(view.Snapshot, plan, _broker));
        }
    }

    private void Note(RackFindings findings)
    {
        if (findings.Idle is { } reason && _findings.Idle is null)
        {
            _logger.LeadsNothing(reason);
        }

        _findings = findings;
    }

    private async Task SteerControllerAsync(View view)
    {
        _steeredAt = _time.GetTimestamp();
        await _shards.AskAsync(GroupId.Metadata, shard => PreferController(shard, view));
    }

    /// <summary>The first voter is the controller, unless broken paths, racks or slow links speak against it.</summary>
    private static ReplicaId PreferController(Shard shard, View view)
    {
        if (shard.Find(GroupId.Metadata) is not { IsStopped: false } replica)
        {
            return ReplicaId.None;
        }

        var voters = replica.Configuration.Voters.ToArray();
        var first = view.SteersController ? view.Choice.OfController(voters) : voters.FirstOrDefault();
        if (!first.IsNone)
        {
            Shard.Guard(replica, first, static (told, preferred) => told.PreferLeader(preferred));
        }

        return first;
    }

    private View ViewNow()
    {
        var snapshot = _metadata.Snapshot;
        var able = snapshot.Brokers.Values.Where(IsAble).Select(static one => one.BrokerId).ToImmutableSortedSet();
        var broken = Paths.Broken;
        var reachable = broken.Count == 0 ? [] : able.Except(BrokenPath.FindUnfit(broken));

        // Leaders that only some can reach are better than none.
        return new(snapshot, reachable.IsEmpty ? able : reachable, SlowBrokers(), IsDiverted: !reachable.IsEmpty);
    }

    private LeaderPlan PlanNow() => ViewNow().Plan();

    private bool IsAble(BrokerInfo broker) =>
        broker.State == BrokerState.Active
        && !_leaving.ContainsKey(broker.BrokerId)
        && (broker.BrokerId == _broker
            ? !_shards.Services.Storage.HasFullDirectory
            : _peers.IsConnected(new ReplicaId(broker.BrokerId))
                && !_shards.Services.PeerDisks.IsFull(new ReplicaId(broker.BrokerId)));

    // A peer that does not answer will see the connection end.
    private Task<NoFields?> TellAsync(ReplicaId peer, CancellationToken cancellationToken) =>
        LeavingNotice.Call.TryAskAsync(_peers, peer, new(), NoticeTimeout, cancellationToken);

    /// <summary>What a plan follows from. Producers' ids and the like do not matter to it.</summary>
    private sealed record View(
        MetadataSnapshot Snapshot, ImmutableSortedSet<int> Able, HashSet<int> Slow, bool IsDiverted)
    {
        public LeaderChoice Choice => new(Racks, Able, Slow);

        public bool SteersController => IsDiverted || Slow.Count > 0 || Racks.Of(TopicConfig.Default).Length > 0;

        private LeaderRacks Racks => field ??= new(Snapshot.Brokers);

        public LeaderPlan Plan() => LeaderPlan.Of(Snapshot, Able, Slow);

        public bool IsSameAs(View? other) =>
            other?.IsDiverted == IsDiverted
            && ReferenceEquals(Snapshot.ByGroup, other.Snapshot.ByGroup)
            && ReferenceEquals(Snapshot.Brokers, other.Snapshot.Brokers)
            && Able.SetEquals(other.Able)
            && Slow.SetEquals(other.Slow);
    }

    /// <summary>Tells a shard's replicas what is planned.</summary>
    private sealed class PreferWork(LeaderPlan plan) : IShardWork
    {
        public void Run(Shard shard) => Prefer(shard, plan);

        /// <summary>True where some were put off.</summary>
        public static bool Prefer(Shard shard, LeaderPlan plan)
        {
            var hasPutOff = false;
            foreach (var replica in shard.Replicas)
            {
                var (leader, tolerated) = plan.LeaderOf(replica.Group);
                if (leader.IsNone || replica.IsStopped)
                {
                    continue;
                }

                if (tolerated is not null && !replica.IsQuiet && tolerated.Contains(replica.PreferredLeader))
                {
                    hasPutOff = true;
                }
                else
                {
                    Shard.Guard(replica, leader, static (told, preferred) => told.PreferLeader(preferred));
                }

                var isSlow = plan.Slow.Contains(replica.Identity.Value);
                Shard.Guard(replica, isSlow, static (told, slow) => told.NoteSlowLinks(slow));
            }

            return hasPutOff;
        }
    }
}
