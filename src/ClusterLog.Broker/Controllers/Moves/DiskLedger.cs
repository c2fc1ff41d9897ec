using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Text;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Controllers.Moves;

/// <summary>
/// The one rule for what fits on a disk. It counts the bytes that running and planned moves have yet to copy, and does
/// not subtract what is leaving, because that stays until its move is complete.
/// </summary>
/// <remarks>
/// Replicas leave a disk above the limit, and balancing takes no disk within <see cref="MarginPercent"/> of it, so it
/// cannot oscillate. A running move has a higher limit than a planned one, so that a small error in its size does not
/// cancel it. A disk that has not been measured takes everything: see <see cref="IsMeasured"/>.
/// </remarks>
internal sealed class DiskLedger
{
    private const int MarginPercent = 10;

    private readonly IReadOnlyDictionary<int, DiskUsage> _usage;
    private readonly int _percentMax;
    private readonly Dictionary<GroupId, long> _sizes = [];
    private readonly Dictionary<(int Broker, GroupId Group), ReplicaSize> _held = [];
    private readonly Dictionary<int, long> _arriving = [];
    private readonly Dictionary<int, long> _leaving = [];

    public DiskLedger(MetadataSnapshot snapshot, MoveConditions conditions)
    {
        _usage = conditions.Disks;
        _percentMax = conditions.DiskPercentMax;
        foreach (var (broker, disk) in _usage)
        {
            foreach (var replica in disk.Replicas)
            {
                _held[(broker, replica.Group)] = replica;
                _sizes[replica.Group] = Math.Max(replica.Bytes, _sizes.GetValueOrDefault(replica.Group));
            }
        }

        foreach (var group in _sizes.Keys)
        {
            if (snapshot.ByGroup.TryGetValue(group, out var partition))
            {
                CountUnderWay(partition);
            }
        }
    }

    // The sizes never change, so copies share them.
    private DiskLedger(DiskLedger original)
    {
        _usage = original._usage;
        _percentMax = original._percentMax;
        _sizes = original._sizes;
        _held = original._held;
        _arriving = new(original._arriving);
        _leaving = new(original._leaving);
    }

    /// <summary>A ledger that counts further moves without changing this one. It visits no replica.</summary>
    public DiskLedger Copy() => new(this);

    public bool IsMeasured(int broker) => DiskOf(broker) is not null;

    /// <summary>The size of a broker's replica; 0 below <see cref="DiskUsage.ListedBytesMin"/>.</summary>
    public long HeldBytes(int broker, GroupId group) => _held.GetValueOrDefault((broker, group)).Bytes;

    /// <summary>What a replica on a broker would still add to its fullest disk.</summary>
    public long MissingBytes(int broker, GroupId group)
    {
        var isOnOtherDisk = _held.TryGetValue((broker, group), out var replica) && !replica.IsOnDisk;
        return isOnOtherDisk ? 0 : _sizes.GetValueOrDefault(group) - replica.Bytes;
    }

    public DiskPressure PressureOf(int broker, long addedBytes = 0)
    {
        if (!StaysWithin(broker, addedBytes, _percentMax))
        {
            return DiskPressure.AboveLimit;
        }

        var isLow = StaysWithin(broker, addedBytes, _percentMax - MarginPercent);
        return isLow ? DiskPressure.Low : DiskPressure.NearLimit;
    }

    /// <summary>Whether a broker has room for a replica that is not yet assigned to it.</summary>
    public bool CanTake(int broker, GroupId group, MovePurpose purpose)
    {
        // A planned copy leaves the reserve free twice, or a new WAL file could cancel it again and again.
        var reserves = purpose != MovePurpose.Decided && _sizes.ContainsKey(group) ? 2 : 1;
        return StaysWithin(broker, MissingBytes(broker, group), LimitOf(group, purpose), reserves);
    }

    /// <summary>Whether a broker still has room for a replica that is moving to it.</summary>
    public bool CanFinish(int broker, GroupId group)
    {
        var isOnOtherDisk = _held.TryGetValue((broker, group), out var replica) && !replica.IsOnDisk;
        return isOnOtherDisk || StaysWithin(broker, addedBytes: 0, LimitOf(group, MovePurpose.Decided));
    }

    /// <summary>Whether a move leaves its target no fuller than its source is now, to within one point.</summary>
    public bool IsNoFuller(int to, int from, GroupId group) =>
        DiskOf(to) is { } target
        && DiskOf(from) is { } source
        && PercentOf(target, _arriving.GetValueOrDefault(to) + MissingBytes(to, group)) <= PercentOf(source, 0) + 1;

    /// <summary>Whether a disk stays above the limit, even after the replicas that are leaving it have gone.</summary>
    public bool IsFilling(int broker) =>
        DiskOf(broker) is { } disk && PercentOf(disk, -_leaving.GetValueOrDefault(broker)) > _percentMax;

    /// <summary>The replicas on a broker's fullest disk, largest first.</summary>
    public IEnumerable<GroupId> LargestOn(int broker) =>
        from replica in _usage[broker].Replicas
        where replica.IsOnDisk
        orderby replica.Bytes descending, replica.Group
        select replica.Group;

    /// <summary>Says why a measured broker cannot take a replica.</summary>
    public string DescribeLack(int broker, GroupId group)
    {
        var disk = _usage[broker];
        var size = _sizes.TryGetValue(group, out var bytes) ? HumanFormat.Bytes(bytes) : "another replica";
        return $"broker {broker} has no room for {size} ({HumanFormat.Bytes(disk.UsedBytes)} of "
            + $"{HumanFormat.Bytes(disk.SizeBytes)} used)";
    }

    /// <summary>Counts a planned move.</summary>
    public void Move(GroupId group, IReadOnlyList<int> from, IReadOnlyList<int> to)
    {
        foreach (var broker in to.Except(from))
        {
            Add(_arriving, broker, MissingBytes(broker, group));
        }

        foreach (var broker in from.Except(to))
        {
            CountLeaving(broker, group);
        }
    }

    /// <summary>Stops counting the rest of a running move.</summary>
    public void Abandon(int broker, GroupId group) => Add(_arriving, broker, -MissingBytes(broker, group));

    private void CountUnderWay(PartitionInfo partition)
    {
        var group = partition.Group;
        foreach (var broker in _usage.Keys)
        {
            // Replicas differ a little, as compaction and retention run at different times. One that lacks more than
            // half is being refilled, for example on a replaced disk.
            if (partition.ReplicaOn(broker).IsNone)
            {
                CountLeaving(broker, group);
            }
            else if (partition.IsMovingTo(broker) || HeldBytes(broker, group) < _sizes[group] / 2)
            {
                Add(_arriving, broker, MissingBytes(broker, group));
            }
        }
    }

    private void CountLeaving(int broker, GroupId group)
    {
        if (_held.TryGetValue((broker, group), out var replica) && replica.IsOnDisk)
        {
            Add(_leaving, broker, replica.Bytes);
        }
    }

    private double LimitOf(GroupId group, MovePurpose purpose)
    {
        if (purpose == MovePurpose.Balancing)
        {
            return _percentMax - MarginPercent;
        }

        // A nearly empty replica is like a new one: fairly full disks must not keep it from being created.
        if (!_sizes.ContainsKey(group))
        {
            return 100;
        }

        return purpose == MovePurpose.Needed ? _percentMax : (_percentMax + 100) / 2.0;
    }

    private bool StaysWithin(int broker, long addedBytes, double percent, int reserves = 1)
    {
        if (DiskOf(broker) is not { } disk)
        {
            return true;
        }

        // On a small disk, the reserve is more than what the percentage leaves free.
        var added = _arriving.GetValueOrDefault(broker) + addedBytes;
        var free = disk.SizeBytes - disk.UsedBytes - added;
        return PercentOf(disk, added) <= percent && free >= reserves * disk.ReserveBytes;
    }

    private DiskUsage? DiskOf(int broker) =>
        _usage.TryGetValue(broker, out var disk) && disk.SizeBytes > 0 ? disk : null;

    private static double PercentOf(DiskUsage disk, long addedBytes) =>
        100.0 * (disk.UsedBytes + addedBytes) / disk.SizeBytes;

    private static void Add(Dictionary<int, long> totals, int broker, long bytes) =>
        totals[broker] = totals.GetValueOrDefault(broker) + bytes;
}
