using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.State.Retention;

/// <summary>Applies <c>retention.acked</c> to a partition with <c>cleanup=acked</c>. Runs on its shard.</summary>
internal static class AckedRetention
{
    /// <summary>The longest time that the topic or a subscription asks for, in milliseconds; 0 for none.</summary>
    public static long Of(PartitionInfo partition) => partition.Subscriptions.Aggregate(
        partition.Config.AckedRetentionMs, static (most, one) => Math.Max(most, one.Settings.AckedRetentionMs));

    /// <summary>The offset below which no subscription needs the records.</summary>
    public static long DoneTo(IRetentionHost partition) =>
        partition.Address is { Config.AckedRetentionMs: > 0, Subscriptions.IsEmpty: true }
            && partition.OpenQueues.Count == 0
            ? partition.StableOffset
            : partition.Queues.DoneTo;

    /// <summary>The first offset that is too young to be deleted.</summary>
    public static long KeptFrom(IRetentionHost partition) => Of(partition.Address) is > 0 and var limitMs
        ? partition.Ages.SkipOlder(partition.StartOffset, Excess.CutoffOf(limitMs, partition.ConfirmedNow))
        : long.MaxValue;
}
