using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Adds participants to a transaction. The first request opens it.</summary>
/// <param name="Id">The transactional id.</param>
/// <param name="Written">Will get records.</param>
/// <param name="Acked">Will get acks.</param>
/// <param name="Groups">Will get offsets.</param>
[WireRequest<AddToTransactionResponse>(51)]
internal sealed partial record AddToTransactionRequest(
    string Id,
    long ProducerId,
    int Epoch,
    IReadOnlyList<TopicPartitions> Written,
    IReadOnlyList<TopicPartitions> Acked,
    IReadOnlyList<string> Groups);

/// <summary>The participants accept the transaction's requests.</summary>
[WireRecord]
internal sealed partial record AddToTransactionResponse;
