using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Data;

[Api(1, 4, 13, Flexible = 12)]
internal sealed record FetchRequest(
    int ReplicaId,
    int MaxWaitMs,
    int MinBytes,
    int MaxBytes,
    sbyte IsolationLevel,
    [Since(7)] int SessionId,
    [Since(7, Default = -1)] int SessionEpoch,
    FetchRequest.Topic[] Topics,
    [Since(7)] FetchRequest.ForgottenTopic[] Forgotten,
    [Since(11)] string? Rack)
{
    public const short TopicIdsSince = 13;

    /// <summary>Clients of earlier versions cannot decompress zstd.</summary>
    public const short ZstdSince = 10;

    public sealed record Topic([Until(12)] string Name, [Since(TopicIdsSince)] Guid Id, Partition[] Partitions);

    public sealed record Partition(
        int Index,
        [Since(9, Default = -1)] int CurrentLeaderEpoch,
        long Offset,
        [Since(12)] int LastFetchedEpoch,
        [Since(5)] long LogStartOffset,
        int MaxBytes);

    public sealed record ForgottenTopic([Until(12)] string Name, [Since(TopicIdsSince)] Guid Id, int[] Partitions);
}

internal sealed record FetchResponse(int ThrottleMs, [Since(7)] KafkaError Error, [Since(7)] int SessionId, FetchResponse.Topic[] Topics)
{
    public sealed record Topic([Until(12)] string Name, [Since(FetchRequest.TopicIdsSince)] Guid Id, Partition[] Partitions);

    public sealed record Partition(
        int Index,
        KafkaError Error,
        long HighWatermark,
        long LastStableOffset,
        [Since(5)] long LogStartOffset,
        AbortedTransaction[]? Aborted,
        [Since(11)] int PreferredReadReplica,
        RecordSet Records);

    public sealed record AbortedTransaction(long ProducerId, long FirstOffset);
}
