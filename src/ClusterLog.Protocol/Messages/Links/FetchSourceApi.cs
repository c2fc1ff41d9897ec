using System.Buffers;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>
/// A fetch for a link. It checks the log's history. Records that are past retention and kept for workers need
/// ClusterAction on the cluster; without it, their offsets get AccessDenied with the partition's range.
/// </summary>
/// <param name="MaxWaitMs">How long to wait if no partition has records.</param>
/// <param name="MaxBytes">The limit on bytes of batches. The first batch is returned even if it is larger.</param>
/// <param name="Topics">A topic may be repeated, but not a partition.</param>
[WireRequest<FetchSourceResponse>(215, Quota = ApiQuota.Fetch)]
internal sealed partial record FetchSourceRequest(int MaxWaitMs, int MaxBytes, IReadOnlyList<SourceFetchTopic> Topics);

/// <summary>Positions in one topic.</summary>
/// <param name="Id">The id that the topic must have; all zeros matches any topic.</param>
[WireRecord]
internal readonly partial record struct SourceFetchTopic(
    [WireField(Interned = true)] string Name, Guid Id, IReadOnlyList<SourceFetchPosition> Positions);

/// <summary>Where the copy of a partition continues.</summary>
/// <param name="Mark">From the response whose batches ended at this offset; 0: none.</param>
[WireRecord]
internal readonly partial record struct SourceFetchPosition(int Partition, long Offset, long Mark);

/// <summary>The batches from the requested offsets on.</summary>
/// <param name="Partitions">In request order.</param>
[WireRecord]
internal sealed partial record FetchSourceResponse(IReadOnlyList<SourceFetchResult> Partitions);

/// <summary>One partition in a link's fetch.</summary>
/// <param name="Range">Its offsets are also set with OffsetOutOfRange.</param>
/// <param name="History">The result of checking the request's mark.</param>
/// <param name="Mark">Opaque. Identifies the log up to where the copy continues; may be 0 without batches.</param>
/// <param name="TombstoneHorizon">Tombstones below it may have been removed; -1 if it was never compacted.</param>
/// <param name="Batches">As in Fetch: aborted batches and markers are empty.</param>
[WireRecord]
internal readonly partial record struct SourceFetchResult(
    SourceRangeResult Range,
    HistoryCheck History,
    long Mark,
    long TombstoneHorizon,
    [WireField(ZeroCopy = true)] IReadOnlyList<ReadOnlySequence<byte>> Batches)
{
    /// <summary>The transactions that wrote the batches. Absent without batches, and before release 0.4.0.</summary>
    [WireOptional]
    public IReadOnlyList<TransactionSpan>? Transactions { get; init; }
}

/// <summary>Where a committed transaction has records. Those of other producers may lie in between.</summary>
/// <param name="End">The offset after its last record in this response.</param>
[WireRecord]
internal readonly partial record struct TransactionSpan(long ProducerId, int Epoch, long First, long End);

/// <summary>Whether a log still has the history that a mark identifies.</summary>
internal enum HistoryCheck
{
    /// <summary>Also if there is no mark, or no record is left below the offset.</summary>
    Matches = 0,

    /// <summary>The log has lost or replaced the marked entry. The error is OffsetOutOfRange.</summary>
    Differs = 1,

    /// <summary>The marked entry is not on disk. Fetch the batch before the offset, and compare the marks.</summary>
    Unchecked = 2,
}
