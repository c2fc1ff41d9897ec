using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Queues;

/// <summary>One step of a <see cref="QueueCommand"/>, about the queue of one subscription.</summary>
/// <param name="Subscription">The <see cref="SubscriptionInfo.Id"/>.</param>
[WireCodec(typeof(QueueChangeCodec))]
internal abstract record QueueChange(LogIndex Subscription);

/// <summary>Makes the queue. Changes nothing where there is one.</summary>
/// <param name="Subscription">The <see cref="SubscriptionInfo.Id"/>.</param>
/// <param name="Start">The first offset that is work.</param>
[Command(0)]
internal sealed partial record OpenChange(
    LogIndex Subscription, [WireField(Min = 0)] long Start) : QueueChange(Subscription);

/// <summary>Drops the queue of a subscription that is deleted. Changes nothing where there is none.</summary>
/// <param name="Subscription">The <see cref="SubscriptionInfo.Id"/>.</param>
[Command(1)]
internal sealed partial record CloseChange(LogIndex Subscription) : QueueChange(Subscription);

/// <summary>
/// Passes over new records without delivering them: some are set aside, to be picked later, and the others are none of the
/// subscription's business. Changes nothing where the range is not the next one, or too many are aside.
/// </summary>
/// <param name="Subscription">The <see cref="SubscriptionInfo.Id"/>.</param>
/// <param name="First">The queue's <see cref="PartitionQueue.Next"/>.</param>
/// <param name="End">What it is to be then; at most the high watermark.</param>
/// <param name="Kept">
/// Those that are set aside: at most <see cref="RangesMax"/> ranges within the other, ascending, that do not overlap.
/// </param>
[Command(5)]
internal sealed partial record SortChange(
    LogIndex Subscription,
    [WireField(Min = 0)] long First,
    [WireField(Min = 0)] long End,
    [WireCodec(typeof(SortChange), Read = nameof(SortChange.ReadKept), Write = nameof(SortChange.WriteKept))]
    IReadOnlyList<(long First, long End)> Kept) : QueueChange(Subscription)
{
    /// <summary>The most ranges: what has more is sorted in several steps.</summary>
    public const int RangesMax = 100_000;

    public static IReadOnlyList<(long First, long End)> ReadKept(ref WireReader reader, long first, long end) =>
        QueueRangesCodec.Read(ref reader, first, end);

    public static void WriteKept(ref WireWriter writer, IReadOnlyList<(long First, long End)> kept, long first)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(kept.Count, RangesMax);
        QueueRangesCodec.Write(ref writer, kept, first);
    }
}

/// <summary>
/// Gives up records that no worker has: all below an offset, and then the oldest until no more than so many wait.
/// </summary>
/// <param name="Subscription">The <see cref="SubscriptionInfo.Id"/>.</param>
/// <param name="Below">The offset; 0 for none.</param>
/// <param name="WaitingMax">How many may wait; <see cref="long.MaxValue"/> for any number.</param>
[Command(7)]
internal sealed partial record ShedChange(
    LogIndex Subscription,
    [WireField(Min = 0)] long Below,
    [WireField(Min = 0)] long WaitingMax) : QueueChange(Subscription);

/// <summary>Settles adjacent records: all of them, or none where a rule is broken for any.</summary>
/// <param name="Subscription">The <see cref="SubscriptionInfo.Id"/>.</param>
/// <param name="First">The offset of the first one.</param>
/// <param name="Count">How many, 1 or more.</param>
/// <param name="Token">That of their lease; 0 for <see cref="SettleVerb.Redeliver"/> and <see cref="SettleVerb.Drop"/>.</param>
/// <param name="Verb">What becomes of them.</param>
/// <param name="At">
/// In Unix milliseconds: of Release and Fail not before when they come again, of Extend until when the lease lasts; else 0.
/// </param>
/// <param name="FailuresMax">Of Fail: at how many failures they are dead; 0 for never. Of the others 0.</param>
/// <param name="Reason">Of Fail and Reject: in words, of at most <see cref="QueueRun.ReasonBytesMax"/>; else empty.</param>
[Command(3)]
internal sealed partial record SettleChange(
    LogIndex Subscription,
    [WireField(Min = 0)] long First,
    [WireField(Min = 1)] int Count,
    ulong Token,
    [WireField(Defined = true)] SettleVerb Verb,
    [WireOptional(Min = 0)] long At = 0,
    [WireOptional(Min = 0)] int FailuresMax = 0,
    [WireOptional] string Reason = "") : QueueChange(Subscription)
{
    /// <summary>Of Fail: whether the reason becomes one of the <see cref="QueueRun.EarlierReasons"/> where the records come again.</summary>
    [WireOptional]
    public bool KeepsReason { get; init; }

    /// <summary>Of Release and Fail: whether the token stays valid until the records are leased again.</summary>
    [WireOptional]
    public bool KeepsToken { get; init; }

    /// <summary>
    /// Of Redeliver: the priority that the records come with; null to have them go before all others.
    /// </summary>
    [WireOptional(Max = DeliveryAttributes.PriorityMax, IfNull = NullField.WriteNil)]
    public byte? Priority { get; init; }

    /// <summary>Of Ack: whether it waits for the acks of its key's earlier records. From feature level 30.</summary>
    [WireOptional]
    public bool KeepsKeyOrder { get; init; }

    private void Validate(ref WireReader reader)
    {
        if (First > long.MaxValue - Count)
        {
            reader.Fail("offsets of 64 bits", $"{Count} records from offset {First}");
        }
    }
}

/// <summary>A dead letter is in its topic: the record is done. Changes nothing where no record has that letter.</summary>
/// <param name="Subscription">The <see cref="SubscriptionInfo.Id"/>.</param>
/// <param name="Letter">The letter's number.</param>
/// <param name="IsParked">Whether the record stays in the way of its key, if it has one, instead of being done.</param>
/// <param name="Offset">The record's, for those who trace it; -1 where it was not noted.</param>
[Command(4)]
internal sealed partial record CopiedChange(
    LogIndex Subscription,
    [WireField(Min = 0)] long Letter,
    [WireOptional] bool IsParked = false,
    [WireOptional(Min = -1, When = nameof(CopiedChange.HasOffset))]
    long Offset = -1) : QueueChange(Subscription)
{
    /// <summary>
    /// If not 0, the letter has no topic, and the record is delivered again from this Unix time on. From level 31.
    /// </summary>
    [WireOptional(Min = 0)]
    public long RetryAt { get; init; }

    /// <summary>If not 0, the change is about so many letters, whose records are adjacent. From level 38.</summary>
    [WireOptional(Min = 0)]
    public int Count { get; init; }

    public bool HasOffset => Offset >= 0;
}

/// <summary>
/// Has the queue go on elsewhere: every record from an offset on is new again, whatever had become of it, and leases of them are void.
/// What lies before stays as it is, or is done.
/// </summary>
/// <param name="Subscription">The <see cref="SubscriptionInfo.Id"/>.</param>
/// <param name="Offset">Where; one that the partition does not hold stands for the nearest that it does.</param>
/// <param name="SkipsEarlier">Whether what lies before is done.</param>
[Command(6)]
internal sealed partial record SeekChange(
    LogIndex Subscription, [WireField(Min = 0)] long Offset, bool SkipsEarlier = false) : QueueChange(Subscription)
{
    /// <summary>A queue whose unfinished records replace this one's, if it exists. From feature level 30.</summary>
    [WireOptional]
    public LogIndex Source { get; init; }

    /// <summary>Whether dead records that it skips still get their letters. From feature level 45.</summary>
    [WireOptional]
    public bool KeepsLetters { get; init; }
}
