using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Queues;

/// <summary>One step of a <see cref="QueueCommand"/>, about the queue of one subscription.</summary>
/// <param name="Subscription">The <see cref="SubscriptionInfo.Id"/>.</param>
internal abstract record QueueChange(LogIndex Subscription);

/// <summary>Makes the queue. Changes nothing where there is one.</summary>
/// <param name="Subscription">The <see cref="SubscriptionInfo.Id"/>.</param>
/// <param name="Start">The first offset that is work.</param>
internal sealed record OpenChange(LogIndex Subscription, long Start) : QueueChange(Subscription);

/// <summary>Drops the queue of a subscription that is deleted. Changes nothing where there is none.</summary>
/// <param name="Subscription">The <see cref="SubscriptionInfo.Id"/>.</param>
internal sealed record CloseChange(LogIndex Subscription) : QueueChange(Subscription);

/// <summary>Leases records: those that are due to come again first, then new ones. Which, is decided when it is applied.</summary>
/// <param name="Subscription">The <see cref="SubscriptionInfo.Id"/>.</param>
/// <param name="RecordsMax">The most records, 1 or more.</param>
/// <param name="LeaseMs">Milliseconds from the command's time on; 0 counts as 1.</param>
/// <param name="FailuresMax">At how many failures a record is dead whose lease has run out; 0 for never.</param>
/// <param name="Limits">Beyond them nothing is leased.</param>
/// <param name="Picks">
/// Of a sorted queue: which of the records that are aside come behind those that are due, in this order. Null takes new ones.
/// </param>
internal sealed record LeaseChange(
    LogIndex Subscription,
    int RecordsMax,
    long LeaseMs,
    int FailuresMax,
    QueueLimits Limits,
    IReadOnlyList<QueuePick>? Picks = null)
    : QueueChange(Subscription)
{
    /// <summary>Whether a pick goes before those that are due and of a lower priority.</summary>
    public bool IsStrict { get; init; }

    public LeaseRules Rules { get; init; }
}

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
internal sealed record SortChange(LogIndex Subscription, long First, long End, IReadOnlyList<(long First, long End)> Kept)
    : QueueChange(Subscription)
{
    /// <summary>The most ranges: what has more is sorted in several steps.</summary>
    public const int RangesMax = 100_000;
}

/// <summary>
/// Gives up records that no worker has: all below an offset, and then the oldest until no more than so many wait.
/// </summary>
/// <param name="Subscription">The <see cref="SubscriptionInfo.Id"/>.</param>
/// <param name="Below">The offset; 0 for none.</param>
/// <param name="WaitingMax">How many may wait; <see cref="long.MaxValue"/> for any number.</param>
internal sealed record ShedChange(LogIndex Subscription, long Below, long WaitingMax) : QueueChange(Subscription);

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
internal sealed record SettleChange(
    LogIndex Subscription, long First, int Count, ulong Token, SettleVerb Verb, long At, int FailuresMax, string Reason)
    : QueueChange(Subscription)
{
    /// <summary>Of Fail: whether the reason becomes one of the <see cref="QueueRun.EarlierReasons"/> where the records come again.</summary>
    public bool KeepsReason { get; init; }

    /// <summary>Of Release and Fail: whether the token stays valid until the records are leased again.</summary>
    public bool KeepsToken { get; init; }

    /// <summary>
    /// Of Redeliver: the priority that the records come with; null to have them go before all others.
    /// </summary>
    public byte? Priority { get; init; }
}

/// <summary>A dead letter is in its topic: the record is done. Changes nothing where no record has that letter.</summary>
/// <param name="Subscription">The <see cref="SubscriptionInfo.Id"/>.</param>
/// <param name="Letter">The letter's number.</param>
/// <param name="IsParked">Whether the record stays in the way of its key, if it has one, instead of being done.</param>
/// <param name="Offset">The record's, for those who trace it; -1 where it was not noted.</param>
internal sealed record CopiedChange(LogIndex Subscription, long Letter, bool IsParked = false, long Offset = -1)
    : QueueChange(Subscription);

/// <summary>
/// Has the queue go on elsewhere: every record from an offset on is new again, whatever had become of it, and leases of them are void.
/// What lies before stays as it is, or is done.
/// </summary>
/// <param name="Subscription">The <see cref="SubscriptionInfo.Id"/>.</param>
/// <param name="Offset">Where; one that the partition does not hold stands for the nearest that it does.</param>
/// <param name="SkipsEarlier">Whether what lies before is done.</param>
internal sealed record SeekChange(LogIndex Subscription, long Offset, bool SkipsEarlier = false) : QueueChange(Subscription);
