using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Allocates a producer id, for idempotent producing.</summary>
/// <param name="ProducerName">For logs.</param>
[WireRequest<InitProducerResponse>(9)]
internal sealed partial record InitProducerRequest(string ProducerName);

/// <summary>An id that is unique within the cluster.</summary>
/// <param name="ProducerId">A new id, from 0 and below 2^53.</param>
/// <param name="ProducerEpoch">
/// The initial epoch. Once a higher epoch has written, batches of a lower one are rejected.
/// </param>
[WireRecord]
internal sealed partial record InitProducerResponse(long ProducerId, int ProducerEpoch);
