using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Cli.Commands.Links.Failback;

/// <summary>Finds which records of a topic only the old site has. When in doubt, that is all of them.</summary>
internal sealed class TopicComparison(SiteReader here, SiteReader there)
{
    /// <summary>Before each fence. More than one, because markers and compacted offsets have no record.</summary>
    private const int ComparedOffsets = 16;

    /// <summary>Records are copied for a moment after the last catch-up. A restore takes longer than this.</summary>
    private const long LastFetchMs = 5_000;

    private const string Differs = "its history differs from the new primary's";

    public async Task<StaleTopic> CompareAsync(
        DescribedSourceTopic topic, MirrorDescription? mirror, CancellationToken cancellationToken)
    {
        var ranges = await here.ReadRangesAsync(topic, cancellationToken);
        var whyWhole = await FindDifferenceAsync(topic, ranges, mirror, cancellationToken);
        long[] fences = whyWhole is null ? [.. mirror!.Partitions.Select(static one => one.EndOffset)] : [];
        var uncopied = ranges.Select((range, at) => range.End - Math.Max(range.Start, fences.ElementAtOrDefault(at)));
        return new(topic, fences, whyWhole, uncopied.Sum(), WasCopied: mirror?.SourceTopicId == topic.Id);
    }

    private async Task<string?> FindDifferenceAsync(
        DescribedSourceTopic topic,
        SourceRangeResult[] ranges,
        MirrorDescription? mirror,
        CancellationToken cancellationToken)
    {
        if (mirror is null || mirror.SourceTopicId != topic.Id)
        {
            return "it was never copied";
        }

        if (!there.Topics.TryGetValue(topic.Name, out var other))
        {
            return "the new primary no longer has it";
        }

        if (mirror.StopReason
            is MirrorStopReason.SourceRecreated or MirrorStopReason.SourceTruncated or MirrorStopReason.WrittenHere)
        {
            return Differs;
        }

        // Since the failover, this site may have been put back to a copy of its disks, or the other topic re-created.
        var otherRanges = await there.ReadRangesAsync(other, cancellationToken);
        foreach (var (partition, fence, _, caughtUpAtMs, _) in mirror.Partitions)
        {
            var ours = ranges.ElementAtOrDefault(partition);
            var theirs = otherRanges.ElementAtOrDefault(partition);
            if (ours.End < fence || theirs.End < fence)
            {
                return Differs;
            }

            var own = await ReadLastAsync(here, topic, partition, ours.Start, fence, cancellationToken);
            var copied = await ReadLastAsync(there, other, partition, theirs.Start, fence, cancellationToken);
            var matches = own.Join(copied, one => one.Offset, one => one.Offset, AreEqual).ToList();
            if (matches.Contains(false))
            {
                return Differs;
            }

            // The new primary deletes the work that it finishes, and then only their age shows that they were copied.
            var copiedUntilMs = caughtUpAtMs + LastFetchMs;
            if (matches.Count == 0 && own.Exists(one => one.Timestamp.ToUnixTimeMilliseconds() > copiedUntilMs))
            {
                return "its last records cannot be compared with the new primary's";
            }
        }

        return null;
    }

    private static async Task<List<ConsumedRecord>> ReadLastAsync(
        SiteReader site,
        DescribedSourceTopic topic,
        int partition,
        long start,
        long fence,
        CancellationToken cancellationToken)
    {
        try
        {
            var from = Math.Max(fence - ComparedOffsets, start);
            return await site.ReadAsync(topic, partition, from, fence, cancellationToken)
                .ToListAsync(cancellationToken);
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.OffsetOutOfRange)
        {
            // Retention has just deleted them, so there is nothing left to compare.
            return [];
        }
    }

    private static bool AreEqual(ConsumedRecord one, ConsumedRecord other) =>
        one.Timestamp == other.Timestamp
        && one.Key.GetValueOrDefault().Span.SequenceEqual(other.Key.GetValueOrDefault().Span)
        && one.Value.GetValueOrDefault().Span.SequenceEqual(other.Value.GetValueOrDefault().Span);
}
