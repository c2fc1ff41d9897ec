using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;

namespace ClusterLog.Kafka.Data;

/// <summary>One batch of a produce request.</summary>
/// <param name="Sequence">Its first sequence number, or -1.</param>
/// <param name="Refusal">Set if the batch never reached the produce service.</param>
internal readonly record struct StartedBatch(TopicPartition Target, int Sequence, KafkaCall Call, KafkaError? Refusal);
