using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// Who was given which records by an earlier entry. Which they are is known only once that is applied, so the leader notes it in its next
/// one. A leader that dies before takes the note with it.
/// </summary>
/// <param name="Subscription">The <see cref="SubscriptionInfo.Id"/>.</param>
/// <param name="At">When they were leased, in Unix milliseconds.</param>
/// <param name="LeaseMs">For how long, in milliseconds; 0 for pending records.</param>
/// <param name="Holder">Who has them: what its client calls itself, and where it is.</param>
/// <param name="Leases">Which they are, by offset; at least one, all with the same token.</param>
internal sealed record LeaseNote(LogIndex Subscription, long At, long LeaseMs, string Holder, IReadOnlyList<QueueLease> Leases)
{
    /// <summary>The most bytes of <see cref="Holder"/>, as UTF-8.</summary>
    public const int HolderBytesMax = 64;

    /// <summary>Records have become pending for a named consumer.</summary>
    public static LeaseNote OfPending(LogIndex subscription, long at, IReadOnlyList<QueueLease> leases) =>
        new(subscription, at, LeaseMs: 0, ShortText.Cut(leases[0].Consumer!, HolderBytesMax), leases);
}
