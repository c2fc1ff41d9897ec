using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Reads the visible records between two ids, at the partition's leader.</summary>
/// <param name="From">The lowest id, inclusive.</param>
/// <param name="To">The highest id, inclusive.</param>
/// <param name="FirstOffset">A further lower bound, inclusive. 0 for the first page.</param>
/// <param name="EndOffset">A further upper bound, exclusive. The maximum i64 for the first page.</param>
/// <param name="IsReverse">Select the last records of the range instead of the first.</param>
/// <param name="CountMax">At most 10,000 are returned. With 0, the response only locates the range.</param>
/// <param name="BytesMax">Of the batches. The first record is returned whatever its size.</param>
[WireRequest<ReadRangeResponse>(228, Quota = ApiQuota.Fetch)]
internal sealed partial record ReadRangeRequest(
    LogAddress Log,
    WireRecordId From,
    WireRecordId To,
    [WireField(Min = 0)] long FirstOffset,
    [WireField(Min = 0)] long EndOffset,
    bool IsReverse,
    [WireField(Min = 0)] int CountMax,
    [WireField(Min = 1)] int BytesMax);

/// <summary>One page of a range. It can be empty although the range has more records.</summary>
/// <param name="Batches">In offset order, also for a reverse read.</param>
/// <param name="FirstOffset">The start of the part that is still to be read.</param>
/// <param name="EndOffset">The end of that part. The range is exhausted if it equals <c>firstOffset</c>.</param>
/// <param name="StableOffset">The offset after the partition's last readable record.</param>
[WireRecord]
internal sealed partial record ReadRangeResponse(
    IReadOnlyList<IdentifiedBatch> Batches, long FirstOffset, long EndOffset, long StableOffset);

/// <summary>Reads the records at some offsets, or only their ids, at the partition's leader.</summary>
/// <param name="Offsets">Strictly ascending.</param>
/// <param name="BytesMax">Of the batches; 0 asks for ids only.</param>
[WireRequest<ReadOffsetsResponse>(229, Quota = ApiQuota.Fetch)]
internal sealed partial record ReadOffsetsRequest(
    LogAddress Log, [WireField(Min = 0)] IReadOnlyList<long> Offsets, [WireField(Min = 0)] int BytesMax)
{
    /// <summary>The most offsets, ids or records in one message.</summary>
    public const int CountMax = 10_000;
}

/// <summary>The result for the first offsets of the request.</summary>
/// <param name="Count">How many offsets it covers: at least one, if the request has any.</param>
/// <param name="Batches">The visible records among them, unless only ids were requested.</param>
/// <param name="Times">If only ids were requested, the time of each id; 0 where it is unknown.</param>
[WireRecord]
internal sealed partial record ReadOffsetsResponse(
    int Count, IReadOnlyList<IdentifiedBatch> Batches, IReadOnlyList<long> Times);

/// <summary>Reads a partition's length and last id, at its leader.</summary>
[WireRequest<DescribeLogResponse>(230)]
internal sealed partial record DescribeLogRequest(LogAddress Log);

/// <summary>The partition as reads by id see it.</summary>
/// <param name="Length">The number of visible records.</param>
/// <param name="FirstOffset">The first offset that is not deleted.</param>
/// <param name="StableOffset">The offset after the last readable record.</param>
/// <param name="LastId">The id of the offset before that; 0-0 if there is none.</param>
/// <param name="LastHiddenId">The highest id that was ever hidden; 0-0 for none.</param>
/// <param name="EmptyOffsets">How many offsets below the stable one are known to be markers or aborted.</param>
/// <param name="PromotionOffset">The first offset that a promoted mirror or a restore did not copy, or -1.</param>
[WireRecord]
internal sealed partial record DescribeLogResponse(
    long Length,
    long FirstOffset,
    long StableOffset,
    WireRecordId LastId,
    WireRecordId LastHiddenId,
    [WireOptional] long EmptyOffsets = 0,
    [WireOptional] long PromotionOffset = -1);

/// <summary>Waits at the partition's leader until it has readable offsets from a given one on.</summary>
/// <param name="Offset">The <c>stableOffset</c> of an earlier response.</param>
/// <param name="MaxWaitMs">Limited by the broker's <c>Limits.FetchWaitMax</c>.</param>
[WireRequest<AwaitRecordsResponse>(233)]
internal sealed partial record AwaitRecordsRequest(LogAddress Log, long Offset, [WireField(Min = 0)] int MaxWaitMs);

/// <summary>The wait has ended, possibly without new records.</summary>
/// <param name="StableOffset">The offset after the last readable record.</param>
[WireRecord]
internal sealed partial record AwaitRecordsResponse(long StableOffset);
