using System.Globalization;
using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Redrives;

namespace ClusterLog.Broker.Services.Producing;

/// <summary>
/// Checks producers' timestamps against the range that their topic allows. Dead letters and their redriven copies are
/// exempt, because their records were accepted before.
/// </summary>
internal static class TimestampCheck
{
    /// <summary>Maximum records that a result lists.</summary>
    private const int ListedMax = 100;

    /// <summary>Whether the topic limits timestamps at all.</summary>
    public static bool AppliesTo(TopicConfig config) => config.TimestampType == TimestampType.Create
        && config is not { TimestampBeforeMaxMs: TopicConfig.Unlimited, TimestampAfterMaxMs: TopicConfig.Unlimited };

    /// <summary>Returns why a validated batch is refused, or null.</summary>
    /// <param name="clock">The bounds of the cluster's time, in Unix milliseconds. A record may match either.</param>
    /// <param name="invalid">The indexes of the first records that are out of range.</param>
    /// <param name="summary">If known, spares the walk over a batch that is within the range.</param>
    public static BatchValidation? Check(
        PartitionInfo partition,
        ReadOnlyMemory<byte> batch,
        (long Earliest, long Latest) clock,
        out List<int>? invalid,
        KafkaBatchSummary? summary = null)
    {
        var (before, after) = (partition.Config.TimestampBeforeMaxMs, partition.Config.TimestampAfterMaxMs);
        var min = before == TopicConfig.Unlimited ? long.MinValue : clock.Earliest - before;
        var max = after == TopicConfig.Unlimited ? long.MaxValue : long.CreateSaturating((Int128)clock.Latest + after);
        if (summary is { } known && known.MinTimestamp >= min && known.MaxTimestamp <= max)
        {
            invalid = null;
            return null;
        }

        using var memory = new RecordMemory();
        if (RecordBatchReader.TryOpenValidated(batch, memory, out var reader) is { IsValid: false } damaged)
        {
            invalid = null;
            return damaged;
        }

        (invalid, var found) = (null, 0L);
        for (var i = 0; invalid is not { Count: ListedMax } && reader.TryRead(out var record); i++)
        {
            if ((record.Timestamp < min || record.Timestamp > max) && !IsExempt(record))
            {
                found = invalid is null ? record.Timestamp : found;
                (invalid ??= []).Add(i);
            }
        }

        // Producers up to 0.3.0 parse "timestamp must be from X to Y" to find the records that are out of range.
        return invalid is null ? null : new(ErrorCode.InvalidBatch, string.Create(
            CultureInfo.InvariantCulture,
            $"{partition}: a timestamp must be from {min} to {max} (Unix ms), but record {invalid[0]} has {found}."))
        {
            Limits = new(TimestampMin: min, TimestampMax: max),
        };
    }

    private static bool IsExempt(in BatchRecord record) =>
        DeadLetter.Is(record)
        || record.Delivery.MessageId.StartsWith(RedriveMessageId.Prefix, StringComparison.Ordinal);
}
