using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Channels;

/// <summary>The number of subscribers of a channel or pattern.</summary>
[WireRecord]
internal sealed partial record ChannelCount(ChannelKey Key, int Subscribers);
