using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>A subscription's progress in one partition.</summary>
/// <param name="LowWatermark">All lower offsets are done.</param>
/// <param name="Next">No offset from here on was delivered.</param>
/// <param name="HighWatermark">One past the last deliverable offset.</param>
/// <param name="Leased">Records that are <see href="docs/glossary.md#record-states">in flight</see>.</param>
/// <param name="Waiting">Records that are retrying.</param>
/// <param name="Dead">Records that are being dead-lettered.</param>
/// <param name="OldestMs">The timestamp of the first record from <c>lowWatermark</c> on, or -1.</param>
[WireRecord]
internal sealed partial record SubscriptionPartition(
    int Partition,
    long LowWatermark,
    long Next,
    long HighWatermark,
    long Leased,
    long Waiting,
    long Dead,
    long OldestMs)
{
    /// <summary>Ready and delayed records below <c>next</c>.</summary>
    [WireOptional]
    public long Aside { get; init; }

    /// <summary>How many of those are delayed.</summary>
    [WireOptional(WithPrevious = true)]
    public long Delayed { get; init; }

    /// <summary>Dead letters that block their keys.</summary>
    [WireOptional(WithPrevious = true)]
    public long Parked { get; init; }

    /// <summary>Deliveries in the last minute, including redeliveries.</summary>
    [WireOptional(When = nameof(HasActivity))]
    public long Delivered { get; init; }

    /// <summary>Redeliveries in the last minute.</summary>
    [WireOptional(WithPrevious = true)]
    public long Redelivered { get; init; }

    /// <summary>Acks in the last minute.</summary>
    [WireOptional(WithPrevious = true)]
    public long Acked { get; init; }

    /// <summary>Failures in the last minute, including expired leases.</summary>
    [WireOptional(WithPrevious = true)]
    public long Failed { get; init; }

    /// <summary>The total time that workers held those acked records.</summary>
    [WireOptional(WithPrevious = true)]
    public long WorkedMs { get; init; }

    /// <summary>Offsets from <c>next</c> on that are markers, aborted, or not below the last stable offset.</summary>
    [WireOptional]
    public long Uncounted { get; init; }

    /// <summary>Records produced in the last minute, if the topic deletes acknowledged ones. Otherwise 0.</summary>
    [WireOptional]
    public long Produced { get; init; }

    /// <summary>After a growth, an ancestor that holds back records of this partition; else -1.</summary>
    [WireOptional]
    public int Parent { get; init; } = -1;

    /// <summary>It does so for its records below this offset; -1 while the topic is still growing.</summary>
    [WireOptional(WithPrevious = true)]
    public long SplitOffset { get; init; }

    /// <summary>Waiting records whose due times are yet to be read. <c>delayed</c> may be wrong by as many.</summary>
    [WireOptional]
    public long Uninspected { get; init; }

    /// <summary>Whether <c>parent</c> holds back only the keys that it has not finished.</summary>
    [WireOptional]
    public bool WaitsPerKey { get; init; }

    /// <summary>The time until the first lease or retry delay ends, if that is over a day. Otherwise 0.</summary>
    [WireOptional]
    public long PostponedMs { get; init; }

    private bool HasActivity => Delivered + Acked + Failed > 0;
}
