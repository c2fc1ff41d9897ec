using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Web.Queues;

/// <summary>Reads the given names of queues from the local broker's catalog, without a request.</summary>
internal static class LocalQueueNames
{
    /// <summary>A caller learns a name only if it may describe the queue's subscription or topic.</summary>
    public static NameTranslator For(ILocalBroker broker, GatewayCaller caller) => new(stored =>
        broker.Allows(caller, AclResourceType.Subscription, stored, AclOperation.Describe)
        || broker.Allows(caller, AclResourceType.Topic, stored, AclOperation.Describe)
            ? QueueNameEntry.Find(broker.Catalog, stored)
            : null);
}
