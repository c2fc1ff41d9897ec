using System.Collections.Immutable;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers.Moves;

/// <summary>
/// Decides which partitions move next. Pure and deterministic: all follows from the metadata and from the
/// <see cref="MoveConditions"/>, so that another leader of the metadata goes on where this one stopped.
/// </summary>
/// <remarks>
/// In this order: moves that cannot finish are cancelled, replicas of brokers that are gone are rebuilt elsewhere,
/// partitions get as many replicas as their topic is to have, replicas leave brokers that are being drained, and, where
/// that was asked for, brokers are levelled. A partition is left alone where fewer than a majority of its replicas can
/// be reached, before or after; and where no broker can take a replica, it stays where it is.
/// </remarks>
internal static class MovePlanner
{
    private const int ObstaclesNamedMax = 3;

    /// <summary>The moves to begin now, and those that cannot begin.</summary>
    /// <param name="movesMax">How many partitions may move at a time. Stuck moves do not count.</param>
    public static MovePlan Next(MetadataSnapshot snapshot, MoveConditions conditions, int movesMax)
    {
        // The usual case while a broker restarts. Sorting all partitions each second would slow its recovery.
        var gone = conditions.Gone;
        if (!snapshot.IsRebalancing && conditions.Stuck.Count == 0 && !IsAnythingUnfit(snapshot, gone))
        {
            return new([], []);
        }

        var ledger = new BrokerLedger(snapshot, conditions);
        var isUnfit = UnfitOf(snapshot, gone);
        List<PlannedMove> moves = [];
        List<PlannedMove> blocked = [];
        var room = movesMax - conditions.CountActiveMoves(snapshot);
        foreach (var partition in InOrder(snapshot).OrderBy(partition => Urgency(snapshot, partition, gone, isUnfit)))
        {
            var refusal = partition.Dispute?.Advise(partition) ?? conditions.Refused.GetValueOrDefault(partition.Group);
            if (refusal is not null)
            {
                if (!partition.IsMoving && IsUnfit(snapshot, partition, isUnfit))
                {
                    blocked.Add(new(partition, Staying(partition, isUnfit), refusal));
                }
            }
            else if (Cancellation(snapshot, partition, conditions, isUnfit) is { } cancellation)
            {
                moves.Add(cancellation);
            }
            else if (!NeedsMending(snapshot, partition, conditions, isUnfit))
            {
                continue;
            }
            else if (Mended(snapshot, partition, ledger, conditions.Reachable, isUnfit) is { Length: > 0 } brokers)
            {
                // One that moves already takes no more room by moving elsewhere.
                if (room > 0 || partition.IsMoving)
                {
                    moves.Add(new PlannedMove(partition, brokers, Why(snapshot, partition, gone, isUnfit)));
                    room -= partition.IsMoving ? 0 : 1;
                }
            }
            else if (FindObstacles(snapshot, partition, ledger, isUnfit) is { Length: > 0 } obstacles)
            {
                var why = Why(snapshot, partition, gone, isUnfit);
                blocked.Add(new(partition, Staying(partition, isUnfit), $"{why}, but {obstacles}"));
            }
        }

        if (moves.Count == 0 && snapshot.IsRebalancing && room > 0)
        {
            moves.AddRange(RebalancePlan.Compute(snapshot, conditions, room));
        }

        return new(moves, blocked);
    }

    /// <summary>The partitions that have something to do other than to be levelled.</summary>
    public static bool IsAnythingUnfit(MetadataSnapshot snapshot, IReadOnlySet<int> gone)
    {
        var isUnfit = UnfitOf(snapshot, gone);
        return snapshot.ByGroup.Values.Any(partition => IsUnfit(snapshot, partition, isUnfit));
    }

    /// <summary>All partitions, by topic and number.</summary>
    public static IEnumerable<PartitionInfo> InOrder(MetadataSnapshot snapshot) => snapshot.ByGroup.Values
        .OrderBy(static partition => partition.Topic, StringComparer.Ordinal)
        .ThenBy(static partition => partition.Partition);

    private static Func<int, bool> UnfitOf(MetadataSnapshot snapshot, IReadOnlySet<int> gone) => broker =>
        gone.Contains(broker)
        || !snapshot.Brokers.TryGetValue(broker, out var info)
        || info.State == BrokerState.Draining;

    private static bool IsUnfit(MetadataSnapshot snapshot, PartitionInfo partition, Func<int, bool> isUnfit)
    {
        // No lambda: this runs for every partition each second while a broker is down.
        foreach (var replica in partition.Replicas)
        {
            if (isUnfit(replica.Value))
            {
                return true;
            }
        }

        return partition.Replicas.Length != partition.ReplicaCountIn(snapshot);
    }

    private static int Urgency(
        MetadataSnapshot snapshot, PartitionInfo partition, IReadOnlySet<int> gone, Func<int, bool> isUnfit) =>
        partition.Replicas.Any(replica => gone.Contains(replica.Value)) ? 0
        : partition.Replicas.Length < partition.ReplicaCountIn(snapshot) ? 1
        : partition.Replicas.Any(replica => isUnfit(replica.Value)) ? 2
        : 3;

    private static string Why(
        MetadataSnapshot snapshot, PartitionInfo partition, IReadOnlySet<int> gone, Func<int, bool> isUnfit)
    {
        var count = partition.ReplicaCountIn(snapshot);
        return Urgency(snapshot, partition, gone, isUnfit) switch
        {
            0 => $"{Subject(partition, gone.Contains, "has", "have")} been down for Replication.ReplaceAfter",
            2 => $"{Subject(partition, isUnfit, "is", "are")} being drained",
            _ => $"its topic is configured for {HumanFormat.Count(count, "replica")}",
        };
    }

    private static string Subject(PartitionInfo partition, Func<int, bool> isMeant, string singular, string plural)
    {
        int[] brokers = [.. partition.Replicas.Select(static replica => replica.Value).Where(isMeant)];
        return $"{ReplicaText.Brokers(brokers)} {(brokers.Length == 1 ? singular : plural)}";
    }

    private static ImmutableArray<int> Staying(PartitionInfo partition, Func<int, bool> isUnfit) =>
        [.. partition.Replicas.Select(static replica => replica.Value).Where(broker => !isUnfit(broker))];

    /// <summary>Takes a running move off the targets that are given up, gone or draining; null if it goes on.</summary>
    private static PlannedMove? Cancellation(
        MetadataSnapshot snapshot, PartitionInfo partition, MoveConditions conditions, Func<int, bool> isUnfit)
    {
        if (!partition.IsMoving)
        {
            return null;
        }

        var stuck = conditions.Stuck.GetValueOrDefault(partition.Group);
        if (stuck is null || stuck.Abandoned.IsEmpty)
        {
            ImmutableArray<int> unfit = [.. MoveCancellation.TargetsOf(partition).Where(isUnfit)];
            if (unfit.IsEmpty)
            {
                return null;
            }

            stuck = new(conditions.DescribeUnavailable(unfit[0]) ?? $"broker {unfit[0]} is being drained", unfit);
        }

        var brokers = MoveCancellation.Without(stuck.Abandoned, partition, snapshot, conditions.Reachable, isUnfit);
        return brokers.IsEmpty ? null : new(partition, brokers, stuck.Reason) { Cancels = stuck };
    }

    private static bool NeedsMending(
        MetadataSnapshot snapshot, PartitionInfo partition, MoveConditions conditions, Func<int, bool> isUnfit)
    {
        if (!IsUnfit(snapshot, partition, isUnfit))
        {
            return false;
        }

        if (!partition.IsMoving)
        {
            var reachable = partition.Replicas.Count(replica => conditions.Reachable.Contains(replica.Value));
            return reachable > partition.Replicas.Length / 2;
        }

        // A cancelled move ends first, because only that deletes its partial copies.
        var isCancelled = !MoveCancellation.TargetsOf(partition).Any()
            && partition.Leaving.Any(replica => !partition.MovesFrom.Contains(replica.Value));
        return !isCancelled || conditions.Stuck.ContainsKey(partition.Group);
    }

    /// <summary>Why the other brokers cannot take a missing replica. Empty if there are no others.</summary>
    private static string FindObstacles(
        MetadataSnapshot snapshot, PartitionInfo partition, BrokerLedger ledger, Func<int, bool> isUnfit)
    {
        if (partition.IsMoving || Staying(partition, isUnfit).Length >= partition.ReplicaCountIn(snapshot))
        {
            return string.Empty;
        }

        var obstacles = snapshot.Brokers.Keys
            .Where(broker => !isUnfit(broker) && partition.ReplicaOn(broker).IsNone)
            .Where(broker => !ledger.CanTake(broker, partition.Group, MovePurpose.Needed))
            .Take(ObstaclesNamedMax)
            .Select(broker => ledger.DescribeObstacle(broker, partition.Group));
        return string.Join(", and ", obstacles);
    }

    /// <summary>The brokers that the partition is to be on; empty where it stays as it is.</summary>
    private static ImmutableArray<int> Mended(
        MetadataSnapshot snapshot,
        PartitionInfo partition,
        BrokerLedger ledger,
        IReadOnlySet<int> reachable,
        Func<int, bool> isUnfit)
    {
        int[] present = [.. partition.Replicas.Select(static replica => replica.Value)];
        var count = partition.ReplicaCountIn(snapshot);
        var group = partition.Group;
        var wanted = present.Where(broker => !isUnfit(broker)).ToList();
        int[] candidates =
            [.. ledger.Usable.Except(present).Where(broker => ledger.CanTake(broker, group, MovePurpose.Needed))];
        while (wanted.Count < count && ledger.Best(partition, wanted, candidates.Except(wanted)) is { } best)
        {
            wanted.Add(best);
        }

        // For want of others those stay that are there.
        wanted.AddRange(present.Where(isUnfit).Take(Math.Max(0, count - wanted.Count)));
        while (wanted.Count > count)
        {
            wanted.Remove(ledger.Worst(partition, wanted));
        }

        if (wanted.Count == 0
            || wanted.Count(reachable.Contains) <= wanted.Count / 2
            || (wanted.Count == present.Length && wanted.All(present.Contains)))
        {
            return [];
        }

        if (wanted[0] != present[0])
        {
            // Of those that have the records already, whoever leads fewest is the preferred leader from now on.
            var leader = wanted.Where(present.Contains).OrderBy(ledger.LeadersOf).FirstOrDefault(wanted[0]);
            wanted.Remove(leader);
            wanted.Insert(0, leader);
        }

        ledger.Move(group, present, wanted);
        return [.. wanted];
    }
}
