using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Threads;
using ClusterLog.Replication.Shards;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Moves;

/// <summary>
/// Where this broker leads the metadata, begins the moves that <see cref="MovePlanner"/> decides on, a few at a time. What is
/// under way, and what is still to do, follows from the metadata; only how long a broker has been out of reach, or a
/// move has been stuck, is counted anew by each leader.
/// </summary>
internal sealed class MoveScheduler : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>How often the disks are measured while nothing moves, for the placement of new partitions.</summary>
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(2);

    /// <summary>The least interval per partition while the metadata stays the same: a round visits them all.</summary>
    private static readonly TimeSpan IntervalPerPartition = TimeSpan.FromMicroseconds(100);

    private readonly ReplicationOptions _options;
    private readonly IMetadataGroup _group;
    private readonly MetadataService _metadata;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Dictionary<int, long> _missingSince = [];
    private readonly MoveWatch _watch;
    private readonly Rounds _rounds;
    private volatile MoveFindings? _findings;
    private long _plannedAt;

    // The metadata of the last round, and whether it had moves to plan or to follow. To tell visits every partition.
    private MetadataSnapshot? _seen;
    private bool _hasWork;

    /// <param name="fitnessOf">Says which brokers are down, and which to avoid as targets.</param>
    public MoveScheduler(
        ReplicationOptions options,
        IMetadataGroup group,
        MetadataService metadata,
        Func<int, BrokerFitness> fitnessOf,
        TimeProvider time,
        ILogger logger)
    {
        (_options, _group, _metadata) = (options, group, metadata);
        (_time, _logger) = (time, logger);
        Survey = new DiskSurvey(options.DiskPercentMax, fitnessOf, (broker, token) => MeasureAsync(broker, token));
        _watch = new MoveWatch(options, time);
        _rounds = new Rounds(Interval, time, RunOnceAsync, logger.SchedulerFailed);
    }

    /// <summary>The default replica count, up to which <see cref="ReplicaGrowth"/> raises topics.</summary>
    public required int ReplicasDefault { get; init; }

    /// <summary>Null unless <c>Replication.AutoBalance</c> is on.</summary>
    public AutoBalancer? Balancer { get; init; }

    /// <summary>Asks a broker for its disk; null without an answer. Set while the broker is built.</summary>
    public Func<int, CancellationToken, Task<DiskUsage?>> MeasureAsync { get; set; } = null!;

    public DiskSurvey Survey { get; }

    /// <summary>What the last round found. Null unless this broker is the controller. Any thread.</summary>
    public MoveFindings? Findings => _findings;

    /// <summary>How full a broker's disk was in the last round. Any thread.</summary>
    public DiskPressure PressureOf(int broker) => _findings?.PressureOf(broker) ?? DiskPressure.Low;

    public void Start() => _rounds.Start();

    public ValueTask DisposeAsync() => _rounds.DisposeAsync();

    /// <summary>One look at everything, about each second.</summary>
    public async Task RunOnceAsync(CancellationToken cancellationToken)
    {
        if (!_group.IsLeader || !_group.HasCaughtUp)
        {
            _findings = null;
            _missingSince.Clear();
            _watch.Reset();
            Balancer?.Reset();
            return;
        }

        var snapshot = _group.Snapshot;
        var reachable = Survey.FindReachable(snapshot);
        var gone = Missing(snapshot, reachable);
        Balancer?.Observe(reachable);
        if (!IsDue(snapshot, gone))
        {
            return;
        }

        _plannedAt = _time.GetTimestamp();
        await RaiseReplicaCountsAsync(snapshot, cancellationToken);
        var measured = await Survey.MeasureAsync(snapshot, _findings?.Conditions, cancellationToken);
        gone.ExceptWith(measured.Reachable);
        var conditions = _watch.Observe(snapshot, measured with { Gone = gone });
        var plan = MovePlanner.Next(snapshot, conditions, _options.MovesMax);
        await BeginAsync(plan.Moves, cancellationToken);
        _findings = new MoveFindings(snapshot, conditions, plan.Blocked, _watch.DescribeCancelled());

        // Stuck and blocked moves must not keep a rebalance open, because automatic balancing waits for its end.
        if (snapshot.IsRebalancing && plan.Moves.Count == 0 && conditions.CountActiveMoves(snapshot) == 0)
        {
            _logger.Rebalanced();
            await ProposeAsync(new SetRebalancingCommand(false), "finish the rebalance", cancellationToken);
        }

        // The balancer must see the moves that have just begun, but no broker that is unknown above.
        var latest = _group.Snapshot;
        if (Balancer is not null && !latest.IsRebalancing && ReferenceEquals(snapshot.Brokers, latest.Brokers))
        {
            await BeginAsync(await Balancer.PlanAsync(latest, conditions, cancellationToken), cancellationToken);
        }
    }

    private bool IsDue(MetadataSnapshot snapshot, HashSet<int> gone)
    {
        var hasChanged = !ReferenceEquals(snapshot, _seen);
        if (hasChanged)
        {
            _seen = snapshot;
            _hasWork = snapshot.IsRebalancing
                || snapshot.ByGroup.Values.Any(static partition => partition.IsMoving)
                || MovePlanner.IsAnythingUnfit(snapshot, gone)
                || ReplicaGrowth.FindLacking(snapshot, ReplicasDefault).Any();
        }

        var isBusy = _hasWork || gone.Count > 0;
        if (_findings is null || (isBusy && hasChanged))
        {
            return true;
        }

        var age = _time.GetElapsedTime(_plannedAt);
        return age >= IntervalPerPartition * snapshot.ByGroup.Count && (isBusy || age >= IdleInterval);
    }

    private async Task BeginAsync(IReadOnlyList<PlannedMove> moves, CancellationToken cancellationToken)
    {
        foreach (var move in moves)
        {
            var partition = move.Partition;
            var (before, after) = (string.Join(", ", partition.Replicas), string.Join(", ", move.Brokers));
            var (source, target) = (ReplicaText.Brokers(partition.Replicas), ReplicaText.Brokers(move.Brokers));
            _logger.MoveBegun(partition, partition.Group, before, after, move.Why, source, target);
            var command = new AssignReplicasCommand(partition.Group, move.Brokers)
            {
                Expected = partition.AssignedAt,
                AskedAt = _time.GetUtcNow().ToUnixTimeMilliseconds(),
            };
            var error = await ProposeAsync(command, $"move {partition}", cancellationToken);
            if (error is null && move.Cancels is { } stuck)
            {
                _logger.MoveCancelled(partition, partition.Group, ReplicaText.Brokers(stuck.Abandoned), stuck.Reason);
                _watch.OnCancelled(partition, stuck);
            }
            else if (error is not null && !ErrorCodes.IsTransient(error.Code))
            {
                // It would be planned first again, and keep its slot from the moves behind it.
                _watch.OnRefused(partition.Group, error.Message);
            }
        }
    }

    /// <summary>The next round plans the moves.</summary>
    private async Task RaiseReplicaCountsAsync(MetadataSnapshot snapshot, CancellationToken cancellationToken)
    {
        var lacking = ReplicaGrowth.FindLacking(snapshot, ReplicasDefault)
            .Where(static one => one.Topic.ReplicaCount < one.Replicas)
            .Where(static one => MinInSyncRule.RefuseCount(one.Topic, one.Replicas) is null)
            .ToArray();
        foreach (var (topic, replicas) in lacking)
        {
            _logger.ReplicaCountRaised(topic.Name, topic.ReplicaCount, replicas);
            await ProposeAsync(
                new SetReplicaCountCommand(topic.Name, replicas) { Guard = TopicGuard.Of(topic.Name, topic.Id) },
                $"raise the replica count of topic '{topic.Name}'",
                cancellationToken);
        }
    }

    /// <summary>Counts how long brokers have been out of reach; gives those that are not waited for any more.</summary>
    private HashSet<int> Missing(MetadataSnapshot snapshot, HashSet<int> reachable)
    {
        var gone = new HashSet<int>();
        foreach (var back in _missingSince.Keys.Where(broker => reachable.Contains(broker) || !snapshot.Brokers.ContainsKey(broker)).ToArray())
        {
            _missingSince.Remove(back);
        }

        foreach (var broker in snapshot.Brokers.Keys.Where(broker => !reachable.Contains(broker)))
        {
            if (_missingSince.TryAdd(broker, _time.GetTimestamp()))
            {
                continue;
            }

            if (_options.ReplaceAfter > TimeSpan.Zero && _time.GetElapsedTime(_missingSince[broker]) >= _options.ReplaceAfter)
            {
                gone.Add(broker);
            }
        }

        return gone;
    }

    /// <summary>Returns the error, if the command has failed.</summary>
    private async Task<BrokerException?> ProposeAsync(
        MetadataCommand command, string action, CancellationToken cancellationToken)
    {
        try
        {
            await _metadata.ChangeAsync(command, cancellationToken);
            return null;
        }
        catch (BrokerException error)
        {
            // The next round sees what has become of it, and decides anew.
            _logger.MoveNotBegun(action, error.Message);
            return error;
        }
    }
}
