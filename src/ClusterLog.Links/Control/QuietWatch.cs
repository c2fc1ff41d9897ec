using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Sources;
using ClusterLog.Links.Status;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Links.Control;

/// <summary>Decides whether topics are at zero lag and no longer written at the source. One call at a time.</summary>
internal sealed class QuietWatch(ControlledLink link)
{
    private Dictionary<TopicPartition, Observed> _partitions = [];
    private long _askedAt;

    public void Clear() => _partitions.Clear();

    /// <summary>Reads the source's ranges of these topics, and forgets all other topics.</summary>
    public async Task ObserveAsync(IEnumerable<TopicInfo> topics, CancellationToken cancellationToken)
    {
        var askedAt = link.Time.GetMilliseconds();
        var ranges = await link.Source.ReadRangesAsync(ControlledLink.PartitionsOf(topics), cancellationToken);
        var (now, timeMs) = (link.Time.GetMilliseconds(), link.Environment.Services.Clock.EarliestMs);
        _partitions = ranges.ToDictionary(static pair => pair.Key, pair =>
            !_partitions.TryGetValue(pair.Key, out var before) ? new(pair.Value, now, timeMs, HasGrown: false)
            : before.Range.End == pair.Value.End ? before with { Range = pair.Value }
            : new Observed(pair.Value, now, timeMs, HasGrown: true));
        _askedAt = askedAt;
    }

    /// <summary>What the topics wait for, preferring what needs an operator; null if they can be fenced.</summary>
    public string? FindWait(IEnumerable<TopicInfo> topics, LinkStatus status)
    {
        string? passing = null;
        foreach (var partition in topics.SelectMany(static topic => topic.Partitions))
        {
            if (!_partitions.TryGetValue(new(partition.Topic, partition.Partition), out var source))
            {
                return $"The source's leader of {partition} does not answer. If the source is lost, use failover.";
            }

            var isQuiet = _askedAt - source.Since >= link.Timings.Quiet.TotalMilliseconds;
            if (source.HasGrown && !isQuiet)
            {
                return $"{partition} still receives records at the source; stop its producers.";
            }

            if (source.Range.Stable < source.Range.End)
            {
                return $"{partition} has an open transaction at the source, from offset {source.Range.Stable}; "
                    + "commit or abort it.";
            }

            passing ??= FindLag(partition, source, status);
            passing ??= isQuiet ? null : "Checking that the source receives no more records.";
        }

        return passing;
    }

    private static string? FindLag(PartitionInfo partition, Observed source, LinkStatus status)
    {
        var mirror = status.PositionOf(partition);
        var lag = source.Range.End - mirror.EndOffset;
        var wait = mirror.EndOffset < 0 ? $"The end of {partition} is unknown here."
            : lag > 0 ? $"{partition} is {HumanFormat.Count(lag, "offset")} behind the source."
            : lag < 0 ? $"{partition} ends at {mirror.EndOffset} here, but at {source.Range.End} at the source."

            // Equal ends prove nothing if the source was truncated and has grown again. A fetch detects that.
            : mirror.CaughtUpAtMs < source.SinceTimeMs ? $"Checking that {partition} matches the source."
            : null;
        return wait is null ? null : $"{wait} {mirror.Error}".TrimEnd();
    }

    /// <param name="Since">When this end was first seen, by the monotonic clock.</param>
    /// <param name="SinceTimeMs">The same in cluster time.</param>
    /// <param name="HasGrown">Whether another end was seen before it.</param>
    private readonly record struct Observed(SourceRange Range, long Since, long SinceTimeMs, bool HasGrown);
}
