using ClusterLog.Raft;

namespace ClusterLog.Broker.Controllers.Moves;

/// <summary>
/// The brokers' disk usage while automatic moves are planned. Replicas leave a disk above the limit, and no move takes
/// a disk within <see cref="MarginPercent"/> of it. So a move never causes another, and balancing cannot oscillate.
/// </summary>
/// <param name="usage">By broker. One that is missing takes no replicas.</param>
internal sealed class DiskLedger(IReadOnlyDictionary<int, DiskUsage> usage, int percentMax)
{
    private const int MarginPercent = 10;

    private readonly Dictionary<int, long> _arriving = [];
    private readonly Dictionary<int, long> _leaving = [];

    private readonly ILookup<GroupId, long> _sizes = usage.Values.SelectMany(static disk => disk.Replicas)
        .ToLookup(static replica => replica.Group, static replica => replica.Bytes);

    public bool IsFilling(int broker) => PercentOf(broker, -_leaving.GetValueOrDefault(broker)) > percentMax;

    // What leaves is not subtracted, because it stays until its move is complete.
    public bool CanTake(int broker, GroupId group) =>
        PercentOf(broker, _arriving.GetValueOrDefault(broker) + SizeOf(group)) <= percentMax - MarginPercent;

    /// <summary>The replicas on a broker's fullest disk, largest first.</summary>
    public IEnumerable<GroupId> LargestOn(int broker) =>
        from replica in usage[broker].Replicas
        where replica.IsOnDisk
        orderby replica.Bytes descending, replica.Group
        select replica.Group;

    public void Move(GroupId group, int from, int to)
    {
        _leaving[from] = _leaving.GetValueOrDefault(from) + SizeOf(group);
        _arriving[to] = _arriving.GetValueOrDefault(to) + SizeOf(group);
    }

    private long SizeOf(GroupId group) => _sizes[group].DefaultIfEmpty(DiskUsage.ListedBytesMin).Max();

    private double? PercentOf(int broker, long addedBytes) => usage.GetValueOrDefault(broker) is { SizeBytes: > 0 } disk
        ? 100.0 * (disk.UsedBytes + addedBytes) / disk.SizeBytes
        : null;
}
