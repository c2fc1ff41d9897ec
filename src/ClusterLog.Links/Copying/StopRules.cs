using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Links.Copying;

/// <summary>Why a topic's copy must stop, with a message for the operator.</summary>
internal sealed record CopyStop(MirrorStopReason Reason, string Message);

/// <summary>Decides whether going on would make a mirror differ from its source.</summary>
internal static class StopRules
{
    private const string CopyAgain = "Delete the mirror topic to copy it again, or fail it over to keep its records.";

    /// <summary>Whether the source deletes this topic's records because consumers are done with them.</summary>
    public static bool DeletesFinishedWork(PartitionInfo partition) =>
        partition.Config.DeletesAcked
        || partition.Config.Depth.Sheds
        || partition.Topic.EndsWith("-repartition", StringComparison.Ordinal);

    /// <summary>For a partition that has a fence although its topic is still being copied.</summary>
    public static CopyStop WrittenHere(PartitionInfo partition) => new(
        MirrorStopReason.WrittenHere, $"A client here wrote to {partition} while it became a mirror. {CopyAgain}");

    /// <summary>Checks the result of a fetch from the partition's next offset.</summary>
    public static CopyStop? Check(PartitionCopy copy, CopyProgress progress, in FetchedPartition fetched, long nowMs)
    {
        var (partition, next) = (copy.Info, progress.Next);
        var mayHaveGap = progress.IsFresh || copy.AcceptsGap;

        // A first copy starts at the oldest records, which are the next that the source's retention deletes.
        var maySkip = mayHaveGap || progress.CaughtUpAtMs == 0 || copy.IsStream || DeletesFinishedWork(partition);
        var missesTombstones = progress.IsFresh
            ? copy.FollowsParent && fetched.TombstoneHorizon > 0
            : !copy.AcceptsGap && MissesTombstones(partition.Config, progress, fetched, nowMs);
        return fetched.Outcome switch
        {
            FetchOutcome.Truncated => Truncated(partition, next, fetched.Message),
            FetchOutcome.Invalid => Invalid(partition, next, fetched.Message),
            FetchOutcome.OutOfRange when !maySkip => new(
                MirrorStopReason.RecordsDeleted,
                $"The source deleted offsets {next} to {fetched.Range.Start - 1} of {partition} before they were "
                + $"copied. To continue without them, run {AcceptGap(partition)}."),
            FetchOutcome.Read when missesTombstones => new(
                MirrorStopReason.TombstonesMissed,
                $"The source compacted {partition} from offset {next} on before it was copied, and may have removed "
                + "tombstones. Delete the mirror topic to copy it again, or accept that deleted keys may remain with "
                + $"{AcceptGap(partition)}."),
            _ => null,
        };
    }

    public static CopyStop Truncated(PartitionInfo partition, long end, string? detail) => new(
        MirrorStopReason.SourceTruncated,
        $"The source has lost or replaced records of {partition} below offset {end}, which the mirror has"
        + $"{Detail(detail)}. {CopyAgain}");

    public static CopyStop Invalid(PartitionInfo partition, long offset, string? detail) => new(
        MirrorStopReason.InvalidRecord,
        $"This cluster cannot store a batch of {partition} at or after offset {offset}{Detail(detail)}. Raise the "
        + "limit that it exceeds and resume the link, or fail the topic over to keep the records before it.");

    private static bool MissesTombstones(
        TopicConfig config, CopyProgress progress, in FetchedPartition fetched, long nowMs)
    {
        if (!fetched.HasCompactedGap)
        {
            return false;
        }

        // Below the first horizon the source had one record per key, so a tombstone there deleted none of ours.
        return fetched.TombstoneHorizon is { } horizon
            ? Math.Max(progress.Next, progress.FirstHorizon) < Math.Min(horizon, fetched.NextOffset)
            : config.MayHaveCompacted && nowMs - progress.SafeAtMs > config.TombstoneGraceMs;
    }

    private static string AcceptGap(PartitionInfo partition) =>
        $"`clusterlog link resume {partition.Config.MirrorLink} --accept-gap`";

    private static string Detail(string? message) => string.IsNullOrEmpty(message) ? "" : $" ({message.TrimEnd('.')})";
}
