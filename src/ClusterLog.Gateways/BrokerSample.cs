namespace ClusterLog.Gateways;

/// <summary>One broker's figures for the console's charts. It travels between brokers as JSON.</summary>
/// <param name="Queues">Those that are not idle, in the partitions that it leads.</param>
/// <param name="Lags">Of the groups that it coordinates and that are behind, by <see cref="LagKey"/>.</param>
/// <param name="IsComplete">Whether a missing queue or group has only zeros.</param>
internal sealed record BrokerSample(
    BrokerReading Reading, Dictionary<string, QueueSample> Queues, Dictionary<string, long> Lags, bool IsComplete)
{
    public const string Subject = "console.sample";

    /// <summary>The largest queues and lags that a sample holds, of each.</summary>
    public const int SeriesMax = 500;

    public static string LagKey(string group, string topic) => $"{topic}/{group}";
}

/// <summary>A broker's counters since it started.</summary>
internal sealed record BrokerReading(
    int Id, TimeSpan Uptime, long LogBytes, long RecordsIn, long BytesIn, long RecordsOut, long BytesOut,
    IReadOnlyList<long> LatencyBoundsUs, IReadOnlyList<long> LatencyCounts);

internal readonly record struct QueueSample(long Depth, long AckedPerMinute, long RetriesPerMinute);
