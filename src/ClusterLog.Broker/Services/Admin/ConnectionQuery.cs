using ClusterLog.Protocol;
using ClusterLog.Protocol.Tracking;

namespace ClusterLog.Broker.Services.Admin;

/// <summary>Which connections to list. An empty name, or the protocol Unknown, matches all.</summary>
internal sealed record ConnectionQuery(ConnectionProtocol Protocol, string User, string Topic, string Subscription)
{
    public bool NamesResource => Topic.Length > 0 || Subscription.Length > 0;

    public bool Matches(ConnectionProtocol protocol) => Protocol == ConnectionProtocol.Unknown || Protocol == protocol;

    public bool Matches(ResourceUse use) =>
        (Topic.Length == 0 || Topic == use.Topic) && (Subscription.Length == 0 || Subscription == use.Subscription);
}
