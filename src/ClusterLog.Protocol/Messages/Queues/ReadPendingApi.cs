using System.Buffers;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Reads the content of pending records. Changes nothing.</summary>
/// <param name="Offsets">At most 10,000. Those that are gone or not pending are ignored.</param>
/// <param name="MaxBytes">Approximate; the first record is always returned.</param>
[WireRequest<ReadPendingResponse>(223, Quota = ApiQuota.Fetch)]
internal sealed partial record ReadPendingRequest(PendingTarget Target, IReadOnlyList<long> Offsets, int MaxBytes);

/// <summary>The records that fit into one response.</summary>
/// <param name="Batches">By offset. <b>Can contain other records</b>.</param>
/// <param name="Next">The first offset that did not fit; -1 if all did.</param>
[WireRecord]
internal sealed partial record ReadPendingResponse(
    [WireField(ZeroCopy = true)] IReadOnlyList<ReadOnlySequence<byte>> Batches, long Next, Guid TopicId);
