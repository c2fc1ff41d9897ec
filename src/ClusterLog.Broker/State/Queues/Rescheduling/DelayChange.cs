using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Queues.Rescheduling;

/// <summary>
/// Cancels or reschedules a delayed record in all queues of its partition, or in none; see <see cref="DelayRules"/>.
/// Needs <see cref="FeatureLevel.Letters"/>.
/// </summary>
/// <param name="Subscription">Zero, because the change is about all of them.</param>
/// <param name="DueAt">The new due time in Unix milliseconds; 0 cancels the record.</param>
/// <param name="SentDueAt">The due time that the record itself holds.</param>
/// <param name="Priority">The record's, so that a leader can sort it again without reading it.</param>
/// <param name="Key">The hash of the record's key, for the same purpose; 0 for none.</param>
/// <param name="Unconcerned">The subscriptions whose filter or start excludes the record.</param>
[Command(123)]
internal sealed partial record DelayChange(
    LogIndex Subscription,
    [WireField(Min = 0)] long Offset,
    [WireField(Min = 0, Max = DeliveryAttributes.NotBeforeMax)] long DueAt,
    [WireField(Min = 0)] long SentDueAt,
    [WireField(Max = DeliveryAttributes.PriorityMax)] byte Priority,
    ulong Key,
    IReadOnlyList<LogIndex> Unconcerned) : QueueChange(Subscription)
{
    public bool Cancels => DueAt == 0;
}
