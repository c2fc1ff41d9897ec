using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Threads;
using ClusterLog.Replication.Shards;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Moves;

/// <summary>
/// Where this broker leads the metadata, begins the moves that <see cref="MovePlanner"/> decides on, a few at a time. What is
/// under way, and what is still to do, follows from the metadata; only how long a broker has been out of reach is counted
/// anew by each leader.
/// </summary>
internal sealed class MoveScheduler : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly ReplicationOptions _options;
    private readonly IMetadataGroup _group;
    private readonly MetadataService _metadata;
    private readonly Func<int, BrokerFitness> _fitnessOf;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Dictionary<int, long> _missingSince = [];
    private readonly Rounds _rounds;

    // In which nothing is to be done until a broker is given up. To plan goes through every partition.
    private MetadataSnapshot? _settled;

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
        (_fitnessOf, _time, _logger) = (fitnessOf, time, logger);
        _rounds = new Rounds(Interval, time, RunOnceAsync, logger.SchedulerFailed);
    }

    /// <summary>The default replica count, up to which <see cref="ReplicaGrowth"/> raises topics.</summary>
    public required int ReplicasDefault { get; init; }

    /// <summary>Null unless <c>Replication.AutoBalance</c> is on.</summary>
    public AutoBalancer? Balancer { get; init; }

    public void Start() => _rounds.Start();

    public ValueTask DisposeAsync() => _rounds.DisposeAsync();

    /// <summary>One look at everything, about each second.</summary>
    public async Task RunOnceAsync(CancellationToken cancellationToken)
    {
        if (!_group.IsLeader || !_group.HasCaughtUp)
        {
            _missingSince.Clear();
            Balancer?.Reset();
            return;
        }

        var snapshot = _group.Snapshot;
        var reachable = snapshot.Brokers.Keys.Where(IsReachable).ToHashSet();
        var gone = Missing(snapshot, reachable);
        if (gone.Count > 0 || !ReferenceEquals(snapshot, _settled))
        {
            await RepairAsync(snapshot, reachable, gone, cancellationToken);
        }

        // The balancer must see the moves that have just begun, but no broker that is unknown above.
        var latest = _group.Snapshot;
        if (Balancer is not null && ReferenceEquals(snapshot.Brokers, latest.Brokers))
        {
            var moves = await Balancer.PlanAsync(latest, reachable, gone, _fitnessOf, cancellationToken);
            await BeginAsync(moves, cancellationToken);
        }
    }

    private async Task RepairAsync(
        MetadataSnapshot snapshot, HashSet<int> reachable, HashSet<int> gone, CancellationToken cancellationToken)
    {
        var isRaising = await RaiseReplicaCountsAsync(snapshot, cancellationToken);
        var fitness = snapshot.Brokers.Keys.ToDictionary(static broker => broker, _fitnessOf);
        var moves = MovePlanner.Next(snapshot, reachable, gone, _options.MovesMax, broker => fitness[broker]);

        // A broker without room may be the target of a move later, with no change in the metadata.
        var mayImprove = _missingSince.Count > 0 || fitness.Values.Any(static one => one >= BrokerFitness.Unwritable);
        var isWaiting = gone.Count > 0 || (mayImprove && MovePlanner.IsAnythingUnfit(snapshot, gone));
        _settled = !isRaising && moves.Count == 0 && !isWaiting && !snapshot.IsRebalancing ? snapshot : null;
        await BeginAsync(moves, cancellationToken);
        if (snapshot.IsRebalancing
            && moves.Count == 0
            && !snapshot.ByGroup.Values.Any(static partition => partition.IsMoving)
            && !MovePlanner.IsAnythingUnfit(snapshot, gone))
        {
            _logger.Rebalanced();
            await ProposeAsync(new SetRebalancingCommand(false), "finish the rebalance", cancellationToken);
        }
    }

    private async Task BeginAsync(IReadOnlyList<PlannedMove> moves, CancellationToken cancellationToken)
    {
        foreach (var move in moves)
        {
            var (before, after) = (string.Join(", ", move.Partition.Replicas), string.Join(", ", move.Brokers));
            var (source, target) = (ReplicaText.Brokers(move.Partition.Replicas), ReplicaText.Brokers(move.Brokers));
            _logger.MoveBegun(move.Partition, move.Partition.Group, before, after, move.Why, source, target);
            await ProposeAsync(
                new AssignReplicasCommand(move.Partition.Group, move.Brokers)
                {
                    Expected = move.Partition.AssignedAt,
                    AskedAt = _time.GetUtcNow().ToUnixTimeMilliseconds(),
                },
                $"move {move.Partition}",
                cancellationToken);
        }
    }

    /// <summary>Returns whether it proposed anything. The next round plans the moves.</summary>
    private async Task<bool> RaiseReplicaCountsAsync(MetadataSnapshot snapshot, CancellationToken cancellationToken)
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

        return lacking.Length > 0;
    }

    private bool IsReachable(int broker) => _fitnessOf(broker) != BrokerFitness.Down;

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

    private async Task ProposeAsync(MetadataCommand command, string action, CancellationToken cancellationToken)
    {
        try
        {
            await _metadata.ChangeAsync(command, cancellationToken);
        }
        catch (BrokerException error)
        {
            // The next round sees what has become of it, and decides anew.
            _logger.MoveNotBegun(action, error.Message);
        }
    }
}
