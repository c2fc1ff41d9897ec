using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;

namespace ClusterLog.Broker.Controllers.Compaction;

/// <summary>What <c>compaction.lag.min</c> and <c>compaction.lag.max</c> mean for a replica at the moment.</summary>
/// <param name="End">Records from this offset on are too young to be removed, or to supersede others.</param>
/// <param name="IsOverdue">A record has waited so long that it must be compacted, however little that frees.</param>
internal readonly record struct CompactionLags(long End, bool IsOverdue)
{
    /// <summary>The part of the maximum lag that is left for the run, and again for erasing the WAL.</summary>
    public const int ReserveDivisor = 8;

    /// <summary>How far ahead Kafka lets a timestamp be by default.</summary>
    private const long AheadMsDefault = 3_600_000;

    public static CompactionLags None { get; } = new(long.MaxValue, IsOverdue: false);

    public static bool AreSet(TopicConfig config) =>
        config.CompactionLagMinMs > 0 || config.CompactionLagMaxMs != TopicConfig.Unlimited;

    /// <summary>Runs on the partition's shard.</summary>
    /// <param name="from">The first offset that is not compacted yet.</param>
    public static CompactionLags Of(Partition partition, TopicConfig config, long from)
    {
        from = Math.Max(from, partition.FirstWorkOffset);
        var (now, lagMax) = (partition.ConfirmedNow, config.CompactionLagMaxMs);
        var isOverdue = lagMax != TopicConfig.Unlimited
            && partition.Ages.SkipOlder(from, now - lagMax + (2 * (lagMax / ReserveDivisor))) > from;
        var end = config.CompactionLagMinMs > 0
            ? FindFirstYoung(partition, config, from, now - config.CompactionLagMinMs)
            : long.MaxValue;
        return new(end, isOverdue);
    }

    // Kafka goes by timestamps, and we by append times, so a record must be old by both. A timestamp far in the
    // future must not stop compaction for good.
    private static long FindFirstYoung(Partition partition, TopicConfig config, long from, long cutoff)
    {
        var aheadMs = Math.Max(config.TimestampAfterMaxMs, AheadMsDefault);
        var oldAnyway = partition.Ages.SkipOlder(from, cutoff - aheadMs);
        return Math.Min(partition.Ages.SkipOlder(from, cutoff), partition.Estimator.PassOlder(oldAnyway, cutoff));
    }
}
