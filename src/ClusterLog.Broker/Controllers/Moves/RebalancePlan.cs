using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Controllers.Moves;

/// <summary>
/// Levels brokers: first each partition comes to be in a leader rack and in as many racks as it can, then brokers come
/// to hold equally many replicas, within one, as far as that costs no partition a rack and fills no disk. Pure and
/// deterministic; each move makes it strictly more level, so it comes to an end.
/// </summary>
internal sealed class RebalancePlan
{
    private readonly BrokerLedger _ledger;
    private readonly List<PartitionInfo> _partitions;
    private readonly Dictionary<GroupId, int[]> _brokers;
    private readonly Dictionary<GroupId, string> _moved = [];
    private readonly int _movesMax;
    private readonly MoveConditions _conditions;
    private readonly bool _isAutomatic;

    // The brokers that give and take replicas.
    private readonly int[] _members;

    private RebalancePlan(MetadataSnapshot snapshot, MoveConditions conditions, int movesMax, IReadOnlySet<int>? stable)
    {
        _conditions = conditions;
        _isAutomatic = stable is not null;
        _ledger = new BrokerLedger(snapshot, conditions);
        _members = [.. _ledger.Usable.Where(broker => stable is null || stable.Contains(broker))];
        _partitions = [.. MovePlanner.InOrder(snapshot).Where(IsMovable)];
        _brokers = _partitions.ToDictionary(
            static partition => partition.Group,
            static partition => partition.Replicas.Select(static replica => replica.Value).ToArray());
        _movesMax = movesMax;
    }

    /// <summary>The moves, each partition at most once; at most so many.</summary>
    /// <param name="stable">
    /// For automatic balancing: the brokers that have been up for long enough. It first relieves filling disks, leaves
    /// manually assigned partitions alone, and moves nothing whose size or target has not been measured.
    /// </param>
    public static IReadOnlyList<PlannedMove> Compute(
        MetadataSnapshot snapshot,
        MoveConditions conditions,
        int movesMax = int.MaxValue,
        IReadOnlySet<int>? stable = null)
    {
        var plan = new RebalancePlan(snapshot, conditions, movesMax, stable);
        if (plan._isAutomatic)
        {
            plan.RelieveDisks(snapshot);
        }

        plan.ReachLeaderRacks();
        plan.SpreadOverRacks();
        while (plan.HasRoom && plan.TryLevel())
        {
            // Each time by one replica.
        }

        return [.. plan._partitions.Where(partition => plan._moved.ContainsKey(partition.Group)).Select(partition =>
            new PlannedMove(partition, [.. plan._brokers[partition.Group]], plan._moved[partition.Group]))];
    }

    private bool HasRoom => _moved.Count < _movesMax;

    private bool IsMovable(PartitionInfo partition)
    {
        var reachable = partition.Replicas.Count(replica => _conditions.Reachable.Contains(replica.Value));
        if (partition.IsMoving
            || partition.Dispute is not null
            || _conditions.Refused.ContainsKey(partition.Group)
            || reachable <= partition.Replicas.Length / 2)
        {
            return false;
        }

        return !_isAutomatic
            || (!partition.IsPinned && partition.Replicas.Any(replica => _conditions.Disks.ContainsKey(replica.Value)));
    }

    /// <summary>Automatic levelling leaves a partition alone while one of its brokers restarts.</summary>
    private bool MayLevel(PartitionInfo partition) => !_isAutomatic || partition.Replicas.All(
        replica => _conditions.Reachable.Contains(replica.Value) || _conditions.Gone.Contains(replica.Value));

    private void RelieveDisks(MetadataSnapshot snapshot)
    {
        var disks = _ledger.Disks;
        foreach (var from in _ledger.Usable.Where(disks.IsFilling))
        {
            foreach (var group in disks.LargestOn(from).Where(_brokers.ContainsKey))
            {
                if (!HasRoom || !disks.IsFilling(from))
                {
                    break;
                }

                var partition = snapshot.ByGroup[group];
                int[] others = [.. _brokers[group].Where(broker => broker != from)];
                var candidates = _members.Where(broker => CanGo(partition, from, broker));
                if (_ledger.Best(partition, others, candidates) is { } to)
                {
                    Replace(partition, from, to, $"the disk of broker {from} is above Replication.DiskPercentMax");
                }
            }
        }
    }

    private void ReachLeaderRacks()
    {
        foreach (var partition in _partitions.Where(MayLevel))
        {
            var brokers = _brokers[partition.Group];
            if (!HasRoom || _ledger.HasLeaderRack(partition, brokers))
            {
                continue;
            }

            var worst = _ledger.Worst(partition, brokers);
            var candidates = _members.Where(
                broker => _ledger.HasLeaderRack(partition, [broker]) && CanGo(partition, worst, broker));
            if (_ledger.Best(partition, [.. brokers.Where(broker => broker != worst)], candidates) is { } best)
            {
                Replace(partition, worst, best, "it has no replica in its leader racks");
            }
        }
    }

    private void SpreadOverRacks()
    {
        foreach (var partition in _partitions.Where(MayLevel))
        {
            for (var tries = _brokers[partition.Group].Length; tries > 1 && HasRoom; tries--)
            {
                var brokers = _brokers[partition.Group];
                if (_ledger.RacksOf(brokers) == brokers.Length)
                {
                    break;
                }

                var worst = _ledger.Worst(partition, brokers);
                int[] others = [.. brokers.Where(broker => broker != worst)];
                var candidates = _members.Where(broker => CanGo(partition, worst, broker));
                if (_ledger.Best(partition, others, candidates) is not { } best
                    || _ledger.RacksOf([.. others, best]) <= _ledger.RacksOf(brokers))
                {
                    break;
                }

                Replace(partition, worst, best, "its replicas can be spread over more racks");
            }
        }
    }

    private bool TryLevel()
    {
        int[] byLoad = [.. _members.OrderBy(_ledger.ReplicasOf)];
        for (var full = byLoad.Length - 1; full > 0; full--)
        {
            for (var empty = 0; empty < full && IsUneven(byLoad[full], byLoad[empty]); empty++)
            {
                var (from, to) = (byLoad[full], byLoad[empty]);
                if (_partitions.Find(partition => CanLevel(partition, from, to)) is { } partition)
                {
                    Replace(partition, from, to, "balancing the number of replicas per broker");
                    return true;
                }
            }
        }

        return false;
    }

    private bool IsUneven(int full, int empty) => _ledger.ReplicasOf(full) - _ledger.ReplicasOf(empty) > 1;

    private bool CanLevel(PartitionInfo partition, int from, int to)
    {
        if (!CanGo(partition, from, to) || !MayLevel(partition))
        {
            return false;
        }

        var brokers = _brokers[partition.Group];
        return !_ledger.HasLeaderRack(partition, brokers)
            || _ledger.HasLeaderRack(partition, brokers.Select(broker => broker == from ? to : broker));
    }

    private bool CanGo(PartitionInfo partition, int from, int to)
    {
        var brokers = _brokers[partition.Group];
        return brokers.Contains(from)
            && !brokers.Contains(to)
            && Fits(partition.Group, from, to)
            && _ledger.RacksOf(brokers.Select(broker => broker == from ? to : broker)) >= _ledger.RacksOf(brokers);
    }

    private bool Fits(GroupId group, int from, int to)
    {
        if (_ledger.CanTake(to, group, MovePurpose.Balancing))
        {
            return !_isAutomatic || _ledger.Disks.IsMeasured(to);
        }

        // An operator's rebalance also works where all disks are about equally full.
        return !_isAutomatic
            && _ledger.CanTake(to, group, MovePurpose.Needed)
            && _ledger.Disks.IsNoFuller(to, from, group);
    }

    private void Replace(PartitionInfo partition, int from, int to, string why)
    {
        var before = _brokers[partition.Group];
        int[] after = [.. before.Select(broker => broker == from ? to : broker)];
        _ledger.Move(partition.Group, before, after);
        _brokers[partition.Group] = after;
        _moved[partition.Group] = why;
    }
}
