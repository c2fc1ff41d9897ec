using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Tracking;
using Microsoft.AspNetCore.Routing;

namespace ClusterLog.Web.Api;

/// <summary>Reports a request's connection, and the topic or queue that it uses, to the connection registry.</summary>
internal static class RequestUses
{
    /// <summary>Call it after the names in the path are resolved.</summary>
    public static void Report(HttpContext context, RouteEndpoint route, ILocalBroker broker, GatewayCaller caller)
    {
        var owner = HttpConnectionOwner.Identify(context, caller.Session.User);
        var values = context.Request.RouteValues;
        var use = route.Metadata.GetMetadata<IEndpointNameMetadata>()?.EndpointName switch
        {
            "produce" when values["topic"] is string topic && MayUse(topic, AclOperation.Write) =>
                ResourceUse.Producer(topic),
            "fetch" or "tail" when values["topic"] is string topic && MayUse(topic, AclOperation.Read) =>
                ResourceUse.Consumer(topic),
            "receive" or "ack" or "nack" or "extend" when values["subscription"] is string name => ReceiverOf(name),
            _ => null,
        };
        if (use is not null)
        {
            owner?.Hold(context.Response, use.Value);
        }

        bool MayUse(string topic, AclOperation operation) =>
            broker.FindTopic(topic) is not null && broker.Allows(caller, AclResourceType.Topic, topic, operation);

        ResourceUse? ReceiverOf(string name) => broker.FindSubscription(name) is var (topic, _)
            && broker.Allows(caller, AclResourceType.Subscription, name, AclOperation.Read)
                ? ResourceUse.Receiver(topic, name)
                : null;
    }
}
