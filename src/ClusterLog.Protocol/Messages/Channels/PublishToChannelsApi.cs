using ClusterLog.Protocol.Channels;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Gives messages, in order, to the subscribers that are registered with this broker.</summary>
/// <param name="Messages">At most 1,000.</param>
[WireRequest<PublishToChannelsResponse>(234, Quota = ApiQuota.Produce)]
internal sealed partial record PublishToChannelsRequest(IReadOnlyList<ChannelPublication> Messages);

/// <summary>A message to publish.</summary>
/// <param name="Channel">Not a pattern.</param>
/// <param name="Value">At most 4 MiB.</param>
[WireRecord]
internal sealed partial record ChannelPublication(ChannelKey Channel, ReadOnlyMemory<byte> Value);

/// <summary>A result for each message.</summary>
[WireRecord]
internal sealed partial record PublishToChannelsResponse(IReadOnlyList<PublicationResult> Results);

/// <summary>The result of publishing one message.</summary>
/// <param name="Receivers">The number of subscriptions that matched.</param>
/// <param name="Message">Empty without an error.</param>
[WireRecord]
internal sealed partial record PublicationResult(int Receivers, ErrorCode Error, string Message);
