using System.Buffers;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Kafka.Records;

/// <summary>A producer's batch in the form in which it is stored.</summary>
/// <param name="Bytes">The stored batch. It may refer to the request's memory.</param>
/// <param name="Summary">Set for a validated <see cref="KafkaBatch"/>; null for a transcoded batch.</param>
internal readonly record struct ImportedRecords(ReadOnlySequence<byte> Bytes, KafkaBatchSummary? Summary);
