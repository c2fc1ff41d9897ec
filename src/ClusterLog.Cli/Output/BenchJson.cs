using ClusterLog.Cli.Measurement;

namespace ClusterLog.Cli.Output;

/// <summary>
/// What a figure depends on beside the command's options. Client cores are the processor time of this process over the
/// elapsed time: near 1 for each connection, the client is what is measured.
/// </summary>
internal sealed record BenchSetupJson(
    int Brokers,
    IReadOnlyList<string> BrokerVersions,
    string ClientVersion,
    string Runtime,
    string System,
    int Cores,
    double ClientCores);

/// <summary>Records a second in the interval that ended so many seconds after the start.</summary>
internal sealed record RateJson(double Seconds, double RecordsPerSecond)
{
    /// <summary>Throughput over time.</summary>
    public static IReadOnlyList<RateJson> From(MeasuredSpan span) =>
        [.. span.Rates.Select(static rate => new RateJson(Math.Round(rate.At.TotalSeconds, 3), Math.Round(rate.PerSecond, 1)))];
}

/// <summary>
/// What `bench produce` writes. Records and bytes are those acknowledged, bytes those of the values alone.
/// </summary>
internal sealed record BenchProduceJson(
    string Topic,
    bool TopicCreated,
    int Partitions,
    int Replicas,
    string Acks,
    string? Durability,
    string Compression,
    int RecordSizeBytes,
    int Connections,
    double? RateRecordsPerSecond,
    double LingerMs,
    int BatchBytesMax,
    long Records,
    long Bytes,
    long Failed,
    double Seconds,
    double RecordsPerSecond,
    double MbPerSecond,
    long Retries,
    long Batches,
    double AverageBatchBytes,
    LatencyJson LatencyMs,
    IReadOnlyList<PercentileJson> LatencyByPercentile,
    IReadOnlyList<RateJson> ThroughputOverTime,
    BenchSetupJson Setup);

/// <summary>
/// What `bench consume` writes. Age is how long ago a record was produced when it came; it means something only for
/// records that are produced meanwhile, and on one clock.
/// </summary>
internal sealed record BenchConsumeJson(
    string Topic,
    int Partitions,
    int Replicas,
    int Connections,
    long Records,
    long Bytes,
    double Seconds,
    double RecordsPerSecond,
    double MbPerSecond,
    double FirstRecordMs,
    double AverageRecordBytes,
    LatencyJson AgeMs,
    IReadOnlyList<RateJson> ThroughputOverTime,
    BenchSetupJson Setup);

/// <summary>
/// What `bench latency` writes. Both latencies count from the moment at which a record should have been handed over: to its
/// acknowledgement, and to the consumer that read it, or to one of the workers if there are any.
/// </summary>
internal sealed record BenchLatencyJson(
    string Topic,
    int Partitions,
    int Replicas,
    string Acks,
    string? Durability,
    int RecordSizeBytes,
    int Connections,
    int? Workers,
    double RateRecordsPerSecond,
    double LingerMs,
    long Records,
    long Consumed,
    long Failed,
    double Seconds,
    LatencyJson LatencyMs,
    LatencyJson EndToEndMs,
    IReadOnlyList<PercentileJson> LatencyByPercentile,
    IReadOnlyList<PercentileJson> EndToEndByPercentile,
    IReadOnlyList<RateJson> ThroughputOverTime,
    BenchSetupJson Setup);

/// <summary>
/// What `bench group` writes. Repeated records came more than once, as they may while partitions pass from one member to the
/// next.
/// </summary>
internal sealed record BenchGroupJson(
    string Topic,
    int Partitions,
    int Replicas,
    string Group,
    int Members,
    long Records,
    long Bytes,
    long Repeated,
    double Seconds,
    double RecordsPerSecond,
    double MbPerSecond,
    double FirstRecordMs,
    double AllPartitionsMs,
    IReadOnlyList<long> RecordsByMember,
    IReadOnlyList<RateJson> ThroughputOverTime,
    BenchSetupJson Setup);

/// <summary>What `bench work` writes. Batch is null where the workers are handlers.</summary>
internal sealed record BenchWorkJson(
    string Topic,
    int Partitions,
    int Replicas,
    int Workers,
    int? Batch,
    long Records,
    long Bytes,
    double Seconds,
    double RecordsPerSecond,
    double MbPerSecond,
    IReadOnlyList<RateJson> ThroughputOverTime,
    BenchSetupJson Setup);
