using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Queues;

/// <summary>Why records leave a queue undelivered. The numbers are in logs.</summary>
internal enum DiscardReason : byte
{
    Expired = 1,
    Overflow = 2,
    Purged = 3,
}

/// <summary>Drops or dead-letters the records of some ranges that no worker holds. New records are affected only at the head of the queue.</summary>
/// <param name="Ranges">Ascending.</param>
/// <param name="Token">A lease whose records never reached its worker, and are discarded too; 0 for none.</param>
[Command(8)]
internal sealed partial record DiscardChange(
    LogIndex Subscription,
    [WireCodec(typeof(QueueRangesCodec))] IReadOnlyList<(long First, long End)> Ranges,
    DiscardReason Reason,
    bool DeadLetters,
    ulong Token = 0) : QueueChange(Subscription)
{
    /// <summary>As dead letters and traces show it. Part of the replicated state.</summary>
    public string ReasonText => Reason switch
    {
        DiscardReason.Expired => "expired",
        DiscardReason.Overflow => "overflow",
        _ => "purged",
    };
}
