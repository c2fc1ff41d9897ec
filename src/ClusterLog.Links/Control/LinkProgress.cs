using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Copying;
using ClusterLog.Links.Status;
using ClusterLog.Protocol.Links;
using ClusterLog.Raft;

namespace ClusterLog.Links.Control;

/// <summary>
/// Collects the copiers' reports, and derives the link's CaughtUpAtMs and the brokers' bandwidth shares from them.
/// Each request hands out the results of the one before. Thread safe.
/// </summary>
internal sealed class LinkProgress(ControlledLink link, StatusCollector collector, Discovery discovery)
{
    /// <summary>Limits the size of the reports: 50,000 partitions are collected every two seconds.</summary>
    private const double PartitionsPerSecond = 25_000;

    private readonly Lock _gate = new();
    private Dictionary<GroupId, (long FirstSeen, long CaughtUpAtMs)> _partitions = [];
    private volatile Dictionary<int, long> _shares = [];
    private volatile LinkStatus _latest = new([]);
    private long _caughtUpAtMs;

    /// <summary>The mirrors have every record that the source had at this time. It never falls.</summary>
    public long CaughtUpAtMs => Volatile.Read(ref _caughtUpAtMs);

    public LinkStatus Latest => _latest;

    public TimeSpan Interval => TimeSpan.FromSeconds(
        Math.Max(link.Timings.Status.TotalSeconds, _partitions.Count / PartitionsPerSecond));

    public async Task<LinkStatus> CollectAsync(CancellationToken cancellationToken)
    {
        // In this order, so that the view has all partitions that the discovery found.
        var discoveredAtMs = discovery.Latest?.StartedAtMs ?? 0;
        var view = link.Read();
        var request = new StatusRequest(view.Link.Id, view.Link.Revision) { CaughtUpAtMs = CaughtUpAtMs };
        var status = await collector.CollectAsync(
            broker => request with { BytesPerSecond = _shares.GetValueOrDefault(broker) }, cancellationToken);
        lock (_gate)
        {
            // The ends are published first, so that they are never older than the time.
            _latest = status;
            _shares = Split(view.Link.Definition.BytesPerSecond, status);
            var topics = view.TopicsIn(MirrorState.Copying, MirrorState.Promoting, MirrorState.Fencing);
            var caughtUpAtMs = Math.Min(discoveredAtMs, FindOldest(topics, status));
            Volatile.Write(ref _caughtUpAtMs, Math.Max(_caughtUpAtMs, caughtUpAtMs));
        }

        return status;
    }

    private static Dictionary<int, long> Split(long limit, LinkStatus status)
    {
        var demands = status.Answers.Select(static answer => answer.Response?.Demand ?? BandwidthShares.Unbounded);
        return limit == 0
            ? []
            : status.Answers.Select(static answer => answer.Broker)
                .Zip(BandwidthShares.Split(limit, [.. demands])).ToDictionary();
    }

    private long FindOldest(TopicInfo[] topics, LinkStatus status)
    {
        var (before, now, oldest) = (_partitions, link.Time.GetTimestamp(), long.MaxValue);
        Dictionary<GroupId, (long, long)> partitions = new(before.Count);
        foreach (var partition in topics.SelectMany(static topic => topic.Partitions))
        {
            // A partition without a report keeps its last time, and so holds the link back.
            var row = status.Find(partition.Group);
            var (firstSeen, caughtUpAtMs) = before.GetValueOrDefault(partition.Group, (now, 0));
            caughtUpAtMs = Math.Max(caughtUpAtMs, row?.CaughtUpAtMs ?? 0);
            partitions[partition.Group] = (firstSeen, caughtUpAtMs);
            var isLongFirstCopy =
                row is not null && caughtUpAtMs == 0 && link.Time.GetElapsedTime(firstSeen) > link.Timings.FirstCopy;
            oldest = isLongFirstCopy ? oldest : Math.Min(oldest, caughtUpAtMs);
        }

        _partitions = partitions;
        return oldest;
    }
}
