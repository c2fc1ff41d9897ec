using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Reads one page of a record's delivery history from the partition's log.</summary>
/// <param name="Offset">The record.</param>
/// <param name="From">0, then the previous <c>next</c>.</param>
[WireRequest<TraceRecordResponse>(35)]
internal sealed partial record TraceRecordRequest(
    string Subscription, string Topic, int Partition, long Offset, ulong From);

/// <summary>One page of the history.</summary>
/// <param name="Events">In log order.</param>
/// <param name="Next">The <c>from</c> of the next page; 0: finished.</param>
[WireRecord]
internal sealed partial record TraceRecordResponse(IReadOnlyList<TracedEvent> Events, ulong Next);
