using System.Buffers;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Reads records of a subscription in one partition without leasing them.</summary>
/// <param name="State">
/// Which records to list. 3 and 4 are 6 and 7 plus those that are due again. An unknown state is rejected.
/// </param>
/// <param name="MaxRecords">As in Receive.</param>
/// <param name="MaxBytes">As in Receive.</param>
[WireRequest<PeekResponse>(34, Quota = ApiQuota.Fetch)]
internal sealed partial record PeekRequest(
    string Subscription, string Topic, int Partition, WorkState State, int MaxRecords, int MaxBytes)
{
    /// <summary>Omits batches and reasons, and lists up to 100,000 records.</summary>
    [WireOptional]
    public bool OffsetsOnly { get; init; }

    /// <summary>Records to leave out at the start, for paging; below 100,000. Brokers before 0.3.0 ignore it.</summary>
    [WireOptional]
    public int Skip { get; init; }
}

/// <summary>The records that were found.</summary>
/// <param name="Batches">By offset. Can contain unlisted records and omit those that did not fit.</param>
/// <param name="Records">In delivery order.</param>
[WireRecord]
internal sealed partial record PeekResponse(
    [WireField(ZeroCopy = true)] IReadOnlyList<ReadOnlySequence<byte>> Batches, IReadOnlyList<PeekedRecords> Records);
