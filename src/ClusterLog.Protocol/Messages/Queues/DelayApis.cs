using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Searches a part of a partition for the delayed records with a message id, at its leader.</summary>
/// <param name="From">The first offset to search: 0, and then the last response's <c>next</c>.</param>
[WireRequest<FindDelayedResponse>(140)]
internal sealed partial record FindDelayedRequest(LogAddress Log, string MessageId, [WireField(Min = 0)] long From);

/// <summary>What the searched part holds.</summary>
/// <param name="Records">In offset order, whether or not they were delivered or cancelled.</param>
/// <param name="Next">The first offset that was not searched.</param>
/// <param name="End">The search is complete once <c>next</c> has reached the first response's <c>end</c>.</param>
/// <param name="PartitionCount">Of the topic. Linearizable in the response for offset 0 of partition 0.</param>
[WireRecord]
internal sealed partial record FindDelayedResponse(
    IReadOnlyList<FoundDelayed> Records, long Next, long End, Guid TopicId, int PartitionCount);

/// <summary>A delayed record with the message id.</summary>
/// <param name="Timestamp">The highest of its batch, in Unix milliseconds.</param>
[WireRecord]
internal readonly partial record struct FoundDelayed(long Offset, long Timestamp);

/// <summary>Cancels or reschedules a delayed record for all subscriptions, at its partition's leader.</summary>
/// <param name="DueAt">The new due time in Unix milliseconds; 0 cancels the record.</param>
[WireRequest<ChangeDelayResponse>(141)]
internal sealed partial record ChangeDelayRequest(
    LogAddress Log,
    [WireField(Min = 0)] long Offset,
    [WireField(Min = 0, Max = DeliveryAttributes.NotBeforeMax)] long DueAt);

/// <summary>The change is committed, or nothing was changed.</summary>
[WireRecord]
internal sealed partial record ChangeDelayResponse(DelayOutcome Outcome);
