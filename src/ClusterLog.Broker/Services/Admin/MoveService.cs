using System.Collections.Immutable;
using ClusterLog.Broker.Controllers.Growth;
using ClusterLog.Broker.Controllers.Moves;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Services.Admin;

/// <summary>Moves partitions, and tells how far they are. Any broker takes these: the metadata service finds the controller.</summary>
internal sealed class MoveService(ClientServices services)
{
    public async Task<(int[] Brokers, bool IsMoving)> MoveAsync(
        ServiceRequest request, string topic, int number, IReadOnlyList<int> brokers, int timeoutMs)
    {
        request.Access.Cluster(AclOperation.Alter);
        request.AuditChange($"topic:{topic}", brokers.Count == 0
            ? $"cancel the move of partition {number}"
            : $"move partition {number} to brokers [{string.Join(", ", brokers)}]");
        if (services.Metadata.Snapshot.FindPlaced(topic, number) is not { } partition)
        {
            var (code, message) = services.Metadata.UnknownPartition(topic, number);
            throw new BrokerException(code, message);
        }

        await RequireRoomAsync(request, partition, brokers);
        MetadataCommand command = brokers.Count == 0
            ? new CancelMoveCommand(partition.Group)
            : new AssignReplicasCommand(partition.Group, [.. brokers])
            {
                AskedAt = services.Time.GetUtcNow().ToUnixTimeMilliseconds(),
            };
        var snapshot = await services.MetadataService.ChangeAsync(
            command,
            $"The new assignment of {partition} is committed",
            services.AdminTimeout(timeoutMs),
            request.Caller.Closed);
        var assigned = snapshot.ByGroup.GetValueOrDefault(partition.Group) ?? partition;
        return (Brokers(assigned), assigned.IsMoving);
    }

    /// <summary>Refuses a move that would have to be cancelled, because it does not fit on a target's disk.</summary>
    public async Task RequireRoomAsync(ServiceRequest request, PartitionInfo partition, IReadOnlyList<int> brokers)
    {
        // A replica that is still leaving has its bytes already.
        int[] added = [.. brokers.Where(broker => partition.RunningOn(broker).IsNone)];
        if (added.Length == 0)
        {
            return;
        }

        var snapshot = services.Metadata.Snapshot;
        var conditions = await services.Moves.Survey.MeasureAsync(snapshot, earlier: null, request.Caller.Closed);
        var disks = new DiskLedger(snapshot, conditions);
        foreach (var broker in added)
        {
            if (!disks.CanTake(broker, partition.Group, MovePurpose.Decided))
            {
                throw new BrokerException(
                    ErrorCode.InvalidArgument,
                    $"{partition} cannot move: {disks.DescribeLack(broker, partition.Group)}. Moves under way count "
                    + "too. Free space, choose another broker, or raise Replication.DiskPercentMax.");
            }
        }
    }

    public async Task<MovingPartition[]> ListAsync(ServiceRequest request)
    {
        request.Access.Cluster(AclOperation.Describe);
        services.RequireCaughtUp();
        var snapshot = services.Metadata.Snapshot;

        // Only the controller knows the disks and the reasons. Clients prefer its answer.
        var findings = services.Moves.Findings;
        var conditions = findings?.Conditions ?? new(services.Moves.Survey.FindReachable(snapshot));
        var moving = await Task.WhenAll(snapshot.ByGroup.Values
            .Where(static partition => partition.IsMoving)
            .Select(partition => DescribeAsync(partition, conditions.Stuck.GetValueOrDefault(partition.Group))));

        // Planning takes too long for a socket thread. Queued moves are listed because operators wait for an empty list.
        await Task.Yield();
        var plan = MovePlanner.Next(snapshot, conditions, int.MaxValue);
        var queued = plan.Moves.Where(static move => !move.Partition.IsMoving).Select(NotBegun);
        if (findings is not null)
        {
            queued = queued.Concat(plan.Blocked.Select(static move => NotBegun(move) with { Reason = move.Why }));
        }

        return [.. moving.Concat(queued).OrderBy(static move => move.Topic, StringComparer.Ordinal).ThenBy(static move => move.Partition)];
    }

    public async Task<MovingPartition[]> RebalanceAsync(ServiceRequest request, bool execute, int timeoutMs)
    {
        request.Access.Cluster(execute ? AclOperation.Alter : AclOperation.Describe);
        if (execute)
        {
            request.AuditChange("cluster", "rebalance the replicas");
        }

        var snapshot = execute
            ? await services.MetadataService.ChangeAsync(
                new SetRebalancingCommand(true),
                "The rebalance has started",
                services.AdminTimeout(timeoutMs),
                request.Caller.Closed)
            : services.Metadata.Snapshot;
        var conditions = await services.Moves.Survey.MeasureAsync(snapshot, earlier: null, request.Caller.Closed);
        var moves = RebalancePlan.Compute(snapshot, conditions);
        return [.. moves.Select(NotBegun)];
    }

    /// <param name="placement">The brokers of each new partition, if the client chooses them.</param>
    public async Task<TopicInfo> ResizeAsync(
        ServiceRequest request,
        string name,
        Guid topicId,
        int partitions,
        int replicas,
        bool force,
        int timeoutMs,
        ImmutableArray<ImmutableArray<int>>? placement = null)
    {
        request.Access.Topic(name, AclOperation.Alter);
        request.AuditChange(
            $"topic:{name}",
            $"resize the topic{AuditDetails.Counts("to", partitions, replicas)}{(force ? " (forced)" : "")}");
        services.RequireCaughtUp();
        var timeout = services.AdminTimeout(timeoutMs);
        var add = new AddPartitionsCommand(name, partitions, placement ?? [])
        {
            Guard = TopicGuard.Of(name, topicId),
            IsPinned = placement is not null,
        };

        // First, so that a refused request does not change the replica count either.
        add = await ResizeCheck.RunAsync(request, add, force);
        if (replicas != 0)
        {
            await ReserveReplicasAsync(request, name, replicas, only: null);
            await services.MetadataService.ChangeAsync(
                new SetReplicaCountCommand(name, replicas) { Guard = TopicGuard.Of(name, topicId) },
                $"The replica count of topic '{name}' is set to {replicas}",
                timeout,
                request.Caller.Closed);
            services.Logger.WarnIfEven($"Topic '{name}'", replicas);
        }

        if (partitions != 0)
        {
            await services.MetadataService.ChangeAsync(
                add,
                $"Topic '{name}' has {partitions} partitions",
                timeout,
                request.Caller.Closed);
        }

        return await services.MetadataService.WaitForLeadersAsync(name, timeout, request.Caller.Closed);
    }

    /// <summary>Holds the bytes of additional replicas against the tenant's limit.</summary>
    /// <param name="only">The partition that gets them; null for all.</param>
    public async Task ReserveReplicasAsync(ServiceRequest request, string name, int replicas, PartitionInfo? only)
    {
        var snapshot = services.Metadata.Snapshot;
        if (!services.Health!.Sync.Tenants.TryFindLimited(snapshot, name, out var account))
        {
            throw new BrokerException(
                ErrorCode.MetadataNotAvailable,
                $"This broker has not yet measured the stored bytes of the tenant of '{name}'. Retry shortly.");
        }

        // The command itself refuses an unknown topic and an impossible count.
        if (account is not null && replicas <= snapshot.Brokers.Count
            && snapshot.Topics.TryGetValue(name, out var topic))
        {
            topic = only is null ? topic : topic with { Partitions = [only] };
            await ReplicaCountCheck.ReserveAsync(topic, replicas, account, services.NewProbe(), request.Caller.Closed);
        }
    }

    private static MovingPartition NotBegun(PlannedMove move) =>
        new(move.Partition.Topic, move.Partition.Partition, Brokers(move.Partition), [.. move.Brokers], 0, 0, []);

    private static int[] Brokers(PartitionInfo partition) => [.. partition.Replicas.Select(static replica => replica.Value)];

    private async Task<MovingPartition> DescribeAsync(PartitionInfo partition, StuckMove? stuck)
    {
        var learners = await services.Shards.AskAsync(
            partition.Group, shard => shard.Find(partition.Group) is { Leads: true } leader ? Learners(leader, partition) : null);
        return new MovingPartition(
            partition.Topic,
            partition.Partition,
            partition.MovesFrom,
            Brokers(partition),
            partition.MovingSince,
            learners is null ? 0 : services.Options.BrokerId,
            learners ?? [])
        {
            Reason = stuck?.Reason ?? string.Empty,
        };
    }

    /// <summary>Those that are to vote and do not yet, as their leader sees them.</summary>
    private static List<LearningReplica> Learners(Replica leader, PartitionInfo partition)
    {
        var (first, last) = (leader.Log.FirstIndex.Value, leader.Log.LastIndex.Value);
        var entries = Math.Max(1, last + 1 - Math.Min(first, last));
        var learners = new List<LearningReplica>();
        foreach (var replica in partition.Replicas)
        {
            if (!leader.Configuration.IsVoter(replica))
            {
                var match = leader.Configuration.Contains(replica) ? leader.Progress(replica).Match.Value : 0;
                var behind = last - Math.Min(last, Math.Max(match, first - Math.Min(first, 1)));
                learners.Add(new LearningReplica(
                    replica.Value, (long)behind, (long)((double)leader.Log.StoredBytes * behind / entries)));
            }
        }

        return learners;
    }
}
