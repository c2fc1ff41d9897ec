using ClusterLog.Kafka.Groups;
using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Transactions;

[Api(61, 0, 0, Flexible = 0)]
internal sealed record DescribeProducersRequest(NamedPartitions[] Topics);

internal sealed record DescribeProducersResponse(int ThrottleMs, DescribeProducersResponse.Topic[] Topics)
{
    public sealed record Topic(string Name, Partition[] Partitions);

    public sealed record Partition(int Index, KafkaError Error, string? Message, Producer[] Producers);

    public sealed record Producer(
        long Id, int Epoch, int LastSequence, long LastTimestamp, int CoordinatorEpoch, long TransactionStartOffset);
}

[Api(65, 0, 0, Flexible = 0)]
internal sealed record DescribeTransactionsRequest(string[] Ids);

internal sealed record DescribeTransactionsResponse(
    int ThrottleMs, DescribeTransactionsResponse.Transaction[] Transactions)
{
    public sealed record Transaction(
        KafkaError Error,
        string Id,
        string State,
        int TimeoutMs,
        long StartTimeMs,
        long ProducerId,
        short Epoch,
        NamedPartitions[] Topics);
}

[Api(66, 0, 2, Flexible = 0)]
internal sealed record ListTransactionsRequest(
    string[] States, long[] ProducerIds, [Since(1, Default = -1)] long DurationMs, [Since(2)] string? IdPattern);

internal sealed record ListTransactionsResponse(
    int ThrottleMs, KafkaError Error, string[] UnknownStates, ListTransactionsResponse.Transaction[] Transactions)
{
    public sealed record Transaction(string Id, long ProducerId, string State);
}

[Api(27, 1, 2, Flexible = 1)]
internal sealed record WriteTxnMarkersRequest(WriteTxnMarkersRequest.Marker[] Markers)
{
    public sealed record Marker(
        long ProducerId,
        short Epoch,
        bool Commits,
        NamedPartitions[] Topics,
        int CoordinatorEpoch,
        [Since(2)] sbyte TransactionVersion);
}

internal sealed record WriteTxnMarkersResponse(WriteTxnMarkersResponse.Marker[] Markers)
{
    public sealed record Marker(long ProducerId, TopicErrors[] Topics);
}
