using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Channels;

/// <summary>A message for a subscriber.</summary>
/// <param name="Subscription">The channel or pattern that matched.</param>
/// <param name="Channel">The channel to which it was published.</param>
[WireRecord]
internal sealed partial record ChannelDelivery(
    ChannelKey Subscription, ReadOnlyMemory<byte> Channel, ReadOnlyMemory<byte> Value);
