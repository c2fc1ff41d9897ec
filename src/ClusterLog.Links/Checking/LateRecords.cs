using System.Buffers;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Links.Checking;

/// <summary>Finds the topics, partitions and records that the source has got since a promotion. Runs once.</summary>
internal sealed class LateRecords(
    ILinkSource source, LinkInfo link, TimeProvider time, ICollection<LinkFinding> findings)
{
    private const int FetchBytes = 64 << 10;
    private const string Remedy = "Stop its producers, and send these records here if you need them.";

    /// <summary>After it, offsets are reported without reading whether they hold records.</summary>
    private static readonly TimeSpan ReadingTime = TimeSpan.FromSeconds(20);

    private readonly long _startedAt = time.GetTimestamp();

    public async Task CheckAsync(SourceCluster cluster, CheckScope scope, CancellationToken cancellationToken)
    {
        var promoted = link.Mirrors.Values.Where(static mirror => mirror.State == MirrorState.Promoted);
        foreach (var gone in promoted.ExceptBy(cluster.Topics.Select(static one => one.Name), one => one.Topic))
        {
            Warn(gone.Topic, "It was not checked: the source has deleted or hides it, or the link now excludes it.");
        }

        if (scope.Closed.Count == 0)
        {
            return;
        }

        var routes = await source.LocateAsync(scope.Closed.ConvertAll(static one => one.Name), cancellationToken);
        var partitions = scope.Closed.SelectMany(static topic => topic.AllPartitions).ToList();
        var ranges = await source.ReadRangesAsync(partitions, cancellationToken);
        foreach (var topic in scope.Closed)
        {
            foreach (var silent in topic.AllPartitions.Where(partition => !ranges.ContainsKey(partition)))
            {
                ReportLoss(topic.Name, $"The source does not say where partition {silent.Partition} ends.");
            }

            var known = topic.AllPartitions.Where(ranges.ContainsKey).ToList();
            var mirror = link.Mirrors.GetValueOrDefault(topic.Name);
            if (mirror is null || !CheckScope.IsSameTopic(mirror, topic))
            {
                ReportTopic(topic.Name, isNew: mirror is null, known.Sum(one => ranges[one].End - ranges[one].Start));
                continue;
            }

            if (topic.Partitions > mirror.Fenced.Length)
            {
                Warn(topic.Name, $"It has {topic.Partitions} partitions at the source, of which the link copied "
                    + $"{mirror.Fenced.Length}.");
            }

            foreach (var partition in known)
            {
                var fence = mirror.Fenced.ElementAtOrDefault(partition.Partition)?.EndOffset ?? 0;
                var leaders = routes.Topics.GetValueOrDefault(topic.Name)?.Leaders ?? [];
                var leader = partition.Partition < leaders.Count ? leaders[partition.Partition] : -1;
                var position = new SourcePosition(partition, topic.Id, fence, Mark: -1);
                await CheckAsync(position, leader, ranges[partition], cancellationToken);
            }
        }
    }

    private void ReportTopic(string topic, bool isNew, long offsets)
    {
        var problem = isNew
            ? "The link has ended without copying this topic."
            : "The source has re-created this topic or replaced its records, and the link has not copied the new ones.";
        if (offsets == 0)
        {
            Warn(topic, $"{problem} The source shows no records in it.");
        }
        else
        {
            ReportLoss(topic, $"{problem} The source has up to {HumanFormat.Count(offsets, "record")} in it. {Remedy}");
        }
    }

    private async Task CheckAsync(SourcePosition fence, int leader, SourceRange range, CancellationToken token)
    {
        var (topic, number) = fence.Partition;
        if (range.End < fence.Offset)
        {
            ReportLoss(topic, $"Partition {number} ends at offset {range.End} at the source, but was copied up to "
                + $"{fence.Offset}. The source has lost or replaced records, so it may have others than the copy.");
            return;
        }

        if (range.Start > fence.Offset)
        {
            ReportLoss(topic, $"The source has received and deleted offsets {fence.Offset} to {range.Start - 1} of "
                + $"partition {number}, which were not copied.");
        }

        var from = fence with { Offset = Math.Max(fence.Offset, range.Start) };
        var (first, isRecord) = await FindRecordAsync(from, leader, range.Stable, token);
        if (first >= range.End)
        {
            return;
        }

        var detail = Remedy;
        if (!isRecord)
        {
            detail = first >= range.Stable
                ? "They start with a transaction that is still open."
                : "The check could not read whether they hold committed records.";
        }

        var offsets = $"offsets {first} to {range.End - 1} of partition {number}";
        ReportLoss(topic, $"The source has {offsets}, which were not copied. {detail}");
    }

    /// <summary>Skips transaction markers and aborted records, as far as they can be read.</summary>
    private async Task<(long Offset, bool IsRecord)> FindRecordAsync(
        SourcePosition position, int leader, long stable, CancellationToken cancellationToken)
    {
        if (leader < 0 || position.Offset >= stable)
        {
            return (position.Offset, false);
        }

        await using var reader = source.OpenReader(leader);
        while (position.Offset < stable && time.GetElapsedTime(_startedAt) < ReadingTime)
        {
            using var fetch = await reader.FetchAsync([position], FetchBytes, TimeSpan.Zero, cancellationToken);
            var result = fetch.Partitions[0];
            if (result.Outcome != FetchOutcome.Read || result.NextOffset <= position.Offset)
            {
                break;
            }

            foreach (var batch in result.Batches)
            {
                if (RecordBatchHeader.TryRead(batch.ToArray(), out var header) && header.RecordCount > 0)
                {
                    return (Math.Max(position.Offset, header.BaseOffset), true);
                }
            }

            position = position with { Offset = result.NextOffset };
        }

        return (position.Offset, false);
    }

    // A failover has accepted that records stay behind.
    private void ReportLoss(string topic, string message)
    {
        var isAccepted = link.Mirrors.GetValueOrDefault(topic)?.IsFailover
            ?? link.Mirrors.Values.All(static mirror => mirror.IsFailover);
        findings.Add(new(isAccepted ? FindingSeverity.Warning : FindingSeverity.Error, "topic", topic, message));
    }

    private void Warn(string topic, string message) =>
        findings.Add(new(FindingSeverity.Warning, "topic", topic, message));
}
