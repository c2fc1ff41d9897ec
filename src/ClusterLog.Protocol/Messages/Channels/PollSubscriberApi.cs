using ClusterLog.Protocol.Channels;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Takes the oldest messages of a subscriber's backlog.</summary>
/// <param name="MaxWaitMs">How long to wait for a message; brokers wait at most 60,000.</param>
[WireRequest<PollSubscriberResponse>(236, Quota = ApiQuota.Fetch)]
internal sealed partial record PollSubscriberRequest(long Subscriber, int MaxWaitMs);

/// <summary>Up to 128 KiB of messages, or one larger message.</summary>
[WireRecord]
internal sealed partial record PollSubscriberResponse(IReadOnlyList<ChannelDelivery> Messages);
