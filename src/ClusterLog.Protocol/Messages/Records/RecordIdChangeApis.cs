using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Hides records from reads by id, at the partition's leader.</summary>
/// <param name="Ids">In any order. An id that no visible record has is ignored.</param>
[WireRequest<HideRecordsResponse>(231)]
internal sealed partial record HideRecordsRequest(LogAddress Log, IReadOnlyList<WireRecordId> Ids);

/// <summary>The records are hidden.</summary>
/// <param name="Count">How many were visible before.</param>
[WireRecord]
internal sealed partial record HideRecordsResponse(int Count);

/// <summary>Deletes a partition's oldest records by length or by id, at its leader.</summary>
/// <param name="LengthMax">The most visible records to keep.</param>
/// <param name="MinId">The lowest id to keep.</param>
/// <param name="IsApproximate">Delete only a multiple of 100 records, or all of them.</param>
/// <param name="Limit">The most visible records to delete.</param>
[WireRequest<TrimLogResponse>(232)]
internal sealed partial record TrimLogRequest(
    LogAddress Log,
    [WireField(Min = 0)] long LengthMax,
    WireRecordId MinId,
    bool IsApproximate,
    [WireField(Min = 0)] long Limit);

/// <summary>The trim is committed.</summary>
/// <param name="Count">How many visible records it deleted.</param>
[WireRecord]
internal sealed partial record TrimLogResponse(long Count);
