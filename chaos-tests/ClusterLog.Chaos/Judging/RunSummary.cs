using ClusterLog.Chaos.Workloads;

namespace ClusterLog.Chaos.Judging;

/// <summary>A run in figures, as <c>summary.json</c> has it. Times are milliseconds unless their name says otherwise.</summary>
/// <param name="IsGood">Whether no promise was broken.</param>
/// <param name="StartedAt">When the run began.</param>
/// <param name="Seconds">How long the load lasted.</param>
/// <param name="Settings">The load.</param>
/// <param name="Operations">All operations of clients.</param>
/// <param name="Succeeded">Those that did what they were asked for.</param>
/// <param name="Failed">Those that surely did nothing.</param>
/// <param name="Unknown">Those whose outcome nobody knows.</param>
/// <param name="Records">Acknowledged records.</param>
/// <param name="RecordsPerSecond">The same for each second of the load.</param>
/// <param name="Latency">From a record's sending to its acknowledgement.</param>
/// <param name="LongestSilenceMs">The longest time without any acknowledged record.</param>
/// <param name="LongestPartitionSilenceMs">The longest time without one in some partition.</param>
/// <param name="Faults">By kind.</param>
/// <param name="Checks">The promises.</param>
internal sealed record RunSummary(
    bool IsGood,
    DateTimeOffset StartedAt,
    double Seconds,
    LoadSettings? Settings,
    long Operations,
    long Succeeded,
    long Failed,
    long Unknown,
    long Records,
    double RecordsPerSecond,
    LatencyFigures Latency,
    double LongestSilenceMs,
    double LongestPartitionSilenceMs,
    IReadOnlyList<FaultFigures> Faults,
    IReadOnlyList<CheckResult> Checks)
{
    /// <summary>After start-up; null if the run did not count them.</summary>
    public long? Elections { get; init; }
}

/// <summary>Latencies in milliseconds.</summary>
internal sealed record LatencyFigures(double P50, double P99, double Max)
{
    public static LatencyFigures Of(IEnumerable<Delivery> deliveries)
    {
        long[] sorted = [.. deliveries.Select(static delivery => delivery.Took)];
        Array.Sort(sorted);
        return new(Quantiles.Of(sorted, 0.5) / 1000.0, Quantiles.Of(sorted, 0.99) / 1000.0, Quantiles.Of(sorted, 1) / 1000.0);
    }
}
