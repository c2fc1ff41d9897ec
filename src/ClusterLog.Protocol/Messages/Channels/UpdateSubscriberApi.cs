using ClusterLog.Protocol.Channels;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Changes a subscriber of channels. A connection's updates are applied in order.</summary>
/// <param name="Subscriber">Chosen by the client, and valid on this connection.</param>
/// <param name="Keys">At most 1,000. Only Subscribe and Unsubscribe use them.</param>
[WireRequest<UpdateSubscriberResponse>(235, Quota = ApiQuota.Essential)]
internal sealed partial record UpdateSubscriberRequest(
    long Subscriber, [WireField(Defined = true)] SubscriberAction Action, IReadOnlyList<ChannelKey> Keys);

/// <summary>The change is in effect on this broker.</summary>
[WireRecord]
internal sealed partial record UpdateSubscriberResponse;

/// <summary>What an <see cref="UpdateSubscriberRequest"/> does.</summary>
internal enum SubscriberAction : byte
{
    Open = 0,
    Subscribe = 1,
    Unsubscribe = 2,
    Close = 3,
}
