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

    private const string Differs = "its history differs from the new primary's";

    public async Task<StaleTopic> CompareAsync(
        DescribedSourceTopic topic, MirrorDescription? mirror, CancellationToken cancellationToken)
    {
        var ranges = await here.ReadRangesAsync(topic, cancellationToken);
        var whyWhole = await FindDifferenceAsync(topic, ranges, mirror, cancellationToken);
        long[] fences = whyWhole is null ? [.. mirror!.Partitions.Select(static one => one.EndOffset)] : [];
        var uncopied = ranges.Select((range, at) => range.End - Math.Max(range.Start, fences.ElementAtOrDefault(at)));
        return new(topic, fences, whyWhole, uncopied.Sum());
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
        foreach (var (partition, fence, _, _, _) in mirror.Partitions)
        {
            var ours = ranges.ElementAtOrDefault(partition);
            var theirs = otherRanges.ElementAtOrDefault(partition);
            if (ours.End < fence || theirs.End < fence)
            {
                return Differs;
            }

            var from = Math.Max(fence - ComparedOffsets, Math.Max(ours.Start, theirs.Start));
            if (!await AreEqualAsync(topic, other, partition, from, fence, cancellationToken))
            {
                return Differs;
            }
        }

        return null;
    }

    private async Task<bool> AreEqualAsync(
        DescribedSourceTopic topic,
        DescribedSourceTopic other,
        int partition,
        long from,
        long end,
        CancellationToken cancellationToken)
    {
        try
        {
            var ours = await here.ReadAsync(topic, partition, from, end, cancellationToken)
                .ToListAsync(cancellationToken);
            return await there.ReadAsync(other, partition, from, end, cancellationToken).AllAsync(
                theirs => ours.TrueForAll(one => one.Offset != theirs.Offset || AreEqual(one, theirs)),
                cancellationToken);
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.OffsetOutOfRange)
        {
            // Retention has just deleted them, so there is nothing left to compare.
            return true;
        }
    }

    private static bool AreEqual(ConsumedRecord one, ConsumedRecord other) =>
        one.Timestamp == other.Timestamp
        && one.Key.GetValueOrDefault().Span.SequenceEqual(other.Key.GetValueOrDefault().Span)
        && one.Value.GetValueOrDefault().Span.SequenceEqual(other.Value.GetValueOrDefault().Span);
}
