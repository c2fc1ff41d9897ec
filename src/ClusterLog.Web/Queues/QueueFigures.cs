using ClusterLog.Client;

namespace ClusterLog.Web.Queues;

/// <summary>Totals of a subscription's partitions. Rates are averages over the last minute.</summary>
internal sealed class QueueFigures(IReadOnlyList<SubscriptionProgress> partitions)
{
    private const double WindowSeconds = 60;

    /// <summary>Records that are ready, delayed, leased or awaiting a retry.</summary>
    public long Depth => partitions.Sum(static one => one.Ready + one.Delayed + one.InFlight + one.Waiting);

    public long InFlight => partitions.Sum(static one => one.InFlight);

    public TimeSpan? OldestAge => partitions.Max(static one => one.TimeLag);

    public double IncomingPerSecond => partitions.Sum(static one => one.LastMinute.Produced ?? 0) / WindowSeconds;

    public double DonePerSecond => partitions.Sum(static one => one.LastMinute.Acked) / WindowSeconds;

    public double RetriesPerSecond => partitions.Sum(static one => one.LastMinute.Redelivered) / WindowSeconds;

    /// <summary>The share of deliveries that were retries, from 0 to 1.</summary>
    public double RetryShare => RetriesPerSecond * WindowSeconds / Math.Max(1, partitions.Sum(static one => one.LastMinute.Delivered));

    /// <summary>How long the current depth takes at the current pace, as in <see cref="QueueBacklog"/>; null if nothing gets done.</summary>
    public TimeSpan? TimeToDrain => Depth == 0 ? TimeSpan.Zero
        : DonePerSecond > 0 ? TimeSpan.FromSeconds(Math.Min(Depth / DonePerSecond, int.MaxValue))
        : null;
}
