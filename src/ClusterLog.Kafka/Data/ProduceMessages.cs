using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Data;

[Api(0, 3, 12, Flexible = 9)]
internal sealed record ProduceRequest(string? TransactionalId, short Acks, int TimeoutMs, ProduceRequest.Topic[] Topics)
{
    public sealed record Topic(string Name, Partition[] Partitions);

    public sealed record Partition(int Index, ReadOnlyMemory<byte> Records);
}

internal sealed record ProduceResponse(ProduceResponse.Topic[] Topics, int ThrottleMs)
{
    public sealed record Topic(string Name, Partition[] Partitions);

    public sealed record Partition(
        int Index,
        KafkaError Error,
        long BaseOffset,
        long AppendTimeMs,
        [Since(5)] long LogStartOffset,
        [Since(8)] RecordError[] RecordErrors,
        [Since(8)] string? Message);

    public sealed record RecordError(int Index, string? Message);
}
