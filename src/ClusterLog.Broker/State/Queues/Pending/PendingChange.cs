using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Queues.Pending;

/// <summary>A change of a queue's <see cref="PendingSet"/>. Needs feature level 30.</summary>
/// <param name="RequestId">Identifies a retry; 0 for none.</param>
internal abstract record PendingChange(LogIndex Subscription, long RequestId, PendingBudget Budget)
    : QueueChange(Subscription);

/// <summary>Chooses records as a lease does, and makes them pending for a consumer.</summary>
[Command(106)]
internal sealed partial record DeliverChange(
    LogIndex Subscription,
    long RequestId,
    PendingBudget Budget,
    string Consumer,
    [WireCodec(typeof(DeliverChange), Read = nameof(DeliverChange.ReadLease), Write = nameof(DeliverChange.WriteLease))]
    LeaseChange Lease) : PendingChange(Subscription, RequestId, Budget)
{
    public static LeaseChange ReadLease(ref WireReader reader) =>
        LeaseChange.ReadFields(ref reader, reader.ReadArrayHeader());

    public static void WriteLease(ref WireWriter writer, LeaseChange lease)
    {
        writer.WriteArrayHeader(lease.CountFields());
        lease.WriteFields(ref writer);
    }
}

/// <summary>Returns records to the queue that a receive did not send, if the consumer still holds them.</summary>
[Command(107)]
internal sealed partial record UndeliverChange(
    LogIndex Subscription,
    long RequestId,
    PendingBudget Budget,
    string Consumer,
    [WireCodec(typeof(QueueRangesCodec))] IReadOnlyList<(long First, long End)> Ranges)
    : PendingChange(Subscription, RequestId, Budget);

/// <summary>Removes the pending records of ascending ranges.</summary>
[Command(108)]
internal sealed partial record AckPendingChange(
    LogIndex Subscription,
    long RequestId,
    PendingBudget Budget,
    [WireCodec(typeof(QueueRangesCodec))] IReadOnlyList<(long First, long End)> Ranges)
    : PendingChange(Subscription, RequestId, Budget);

/// <summary>Gives pending records to a consumer. They are chosen when the change is applied.</summary>
[Command(109)]
internal sealed partial record ClaimChange(
    LogIndex Subscription, long RequestId, PendingBudget Budget, PendingClaim Claim)
    : PendingChange(Subscription, RequestId, Budget);

/// <summary>Creates a consumer, or deletes it with its pending records.</summary>
[Command(110)]
internal sealed partial record ConsumerChange(
    LogIndex Subscription, long RequestId, PendingBudget Budget, string Consumer, bool Deletes)
    : PendingChange(Subscription, RequestId, Budget);

/// <summary>A seek that skips earlier records and keeps pending ones.</summary>
/// <param name="RecordsRead">The new <see cref="PendingSet.RecordsRead"/>.</param>
[Command(111)]
internal sealed partial record PositionChange(
    LogIndex Subscription,
    long RequestId,
    PendingBudget Budget,
    [WireField(Min = 0)] long Offset,
    [WireField(Min = -1)] long RecordsRead) : PendingChange(Subscription, RequestId, Budget)
{
    /// <inheritdoc cref="SeekChange.KeepsLetters"/>
    [WireOptional]
    public bool KeepsLetters { get; init; }
}
