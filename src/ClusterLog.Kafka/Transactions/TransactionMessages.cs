using ClusterLog.Kafka.Groups;
using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Transactions;

[Api(22, 0, 4, Flexible = 2)]
internal sealed record InitProducerIdRequest(string? TransactionalId, int TimeoutMs, [Since(3, Default = -1)] long ProducerId, [Since(3)] short Epoch);

internal sealed record InitProducerIdResponse(int ThrottleMs, KafkaError Error, long ProducerId, short Epoch);

[Api(24, 0, 3, Flexible = 3)]
internal sealed record AddPartitionsToTxnRequest(string Id, long ProducerId, short Epoch, NamedPartitions[] Topics);

[Api(25, 0, 3, Flexible = 3)]
internal sealed record AddOffsetsToTxnRequest(string Id, long ProducerId, short Epoch, string Group);

[Api(26, 0, 5, Flexible = 3)]
internal sealed record EndTxnRequest(string Id, long ProducerId, short Epoch, bool Commits);

[Api(28, 0, 5, Flexible = 3)]
internal sealed record TxnOffsetCommitRequest(
    string Id,
    string Group,
    long ProducerId,
    short Epoch,
    [Since(3, Default = -1)] int Generation,
    [Since(3)] string MemberId,
    [Since(3)] string? InstanceId,
    TxnOffsetCommitRequest.Topic[] Topics)
{
    public sealed record Topic(string Name, Partition[] Partitions);

    public sealed record Partition(int Index, long Offset, [Since(2, Default = -1)] int LeaderEpoch, string? Metadata);
}

internal sealed record EndTxnResponse(
    int ThrottleMs, KafkaError Error, [Since(5)] long ProducerId, [Since(5)] short Epoch);

internal sealed record TxnResponse(int ThrottleMs, KafkaError Error);

internal sealed record TxnPartitionsResponse(int ThrottleMs, TopicErrors[] Topics);
