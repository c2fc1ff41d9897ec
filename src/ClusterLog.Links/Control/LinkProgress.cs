using ClusterLog.Links.Copying;
using ClusterLog.Links.Rounds;
using ClusterLog.Links.Status;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Raft;

namespace ClusterLog.Links.Control;

/// <summary>
/// Collects the copiers' reports, and derives the link's times and the brokers' bandwidth shares from them.
/// Each request hands out the results of the one before. Thread safe.
/// </summary>
/// <param name="offsetsReadAtMs">Gives the time at which the installed group offsets were read.</param>
internal sealed class LinkProgress(
    ControlledLink link, StatusCollector collector, Discovery discovery, Func<long> offsetsReadAtMs)
{
    /// <summary>Limits the size of the reports: 50,000 partitions are collected every two seconds.</summary>
    private const double PartitionsPerSecond = 25_000;

    /// <summary>A commit reaches its offsets and acks at about the same time as its records, but not exactly.</summary>
    private const long CommitSpreadMs = 1_000;

    private readonly Lock _gate = new();
    private Dictionary<TopicPartition, (GroupId Group, long CaughtUpAtMs)> _partitions = [];
    private volatile Dictionary<int, long> _shares = [];
    private volatile LinkStatus _latest = new([]);
    private volatile LinkTimes _times = new();
    private volatile string? _heldBy;

    // Invariant: _partitions has every partition that the source had at this time.
    private long _listedAtMs;

    public LinkTimes Times => _times;

    /// <summary>Names a topic that holds back the progress of all consumers.</summary>
    public IEnumerable<LinkFinding> Findings => _heldBy is { } topic
        ? [new(FindingSeverity.Warning, "group", "", DescribeWait(topic))]
        : [];

    public LinkStatus Latest => _latest;

    public TimeSpan Interval => TimeSpan.FromSeconds(
        Math.Max(link.Timings.Status.TotalSeconds, _partitions.Count / PartitionsPerSecond));

    public async Task<LinkStatus> CollectAsync(CancellationToken cancellationToken)
    {
        // In this order, so that the view has all partitions that the discovery found.
        var found = discovery.Latest;
        var view = link.Read();
        var times = _times;
        var request = new StatusRequest(view.Link.Id, view.Link.Revision)
        {
            CaughtUpAtMs = times.CaughtUpAtMs,
            ConnectedAtMs = times.ConnectedAtMs,
            WholeAtMs = times.WholeAtMs,
        };
        var status = await collector.CollectAsync(
            broker => request with { BytesPerSecond = _shares.GetValueOrDefault(broker) }, cancellationToken);
        lock (_gate)
        {
            // The ends are published first, so that they are never older than the time.
            _latest = status;
            _shares = Split(view.Link.Definition.BytesPerSecond, status);
            _times = _times.Merge(new(ConnectedAtMs: status.ConnectedAtMs));
            _heldBy = found?.FindUncopied(view);

            // The topics of a failover leave the link one by one, and the rest must not get ahead of them.
            var isFailingOver = view.Link.Unpromoted.Any(static mirror => mirror.IsFailover);
            if (found is not null && _heldBy is null && !isFailingOver)
            {
                Advance(view, status, found.StartedAtMs);
            }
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

    private static string DescribeWait(string topic) =>
        $"Offsets and acks wait for topic '{topic}', which is not being copied and may hold the output of their work. "
        + "Until then, a failover repeats that work. Fix the topic, fail it over, or exclude and delete it.";

    private void Advance(LinkView view, LinkStatus status, long discoveredAtMs)
    {
        var topics = view.TopicsIn(MirrorState.Copying, MirrorState.Promoting, MirrorState.Fencing);
        var oldestMs = discoveredAtMs;
        var isComplete = true;
        Dictionary<TopicPartition, (GroupId, long)> partitions = new(_partitions.Count);
        foreach (var partition in topics.SelectMany(static topic => topic.Partitions))
        {
            // A new partition had no records before it existed. One without a report keeps its last time.
            var key = new TopicPartition(partition.Topic, partition.Partition);
            var (group, knownMs) = _partitions.GetValueOrDefault(key, (partition.Group, _listedAtMs));
            var row = status.Find(partition.Group);
            var caughtUpAtMs = Math.Max(group == partition.Group ? knownMs : 0, row?.CaughtUpAtMs ?? 0);
            partitions[key] = (partition.Group, caughtUpAtMs);
            oldestMs = Math.Min(oldestMs, caughtUpAtMs);
            isComplete &= row is not null;
        }

        _partitions = partitions;
        _listedAtMs = discoveredAtMs;
        var progressMs = Math.Min(offsetsReadAtMs(), status.QueuesReadAtMs) - CommitSpreadMs;
        _times = _times.Merge(new(oldestMs, WholeAtMs: isComplete ? Math.Min(oldestMs, progressMs) : 0));
    }
}
