using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Client;
using ClusterLog.Features.Forwarding;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Server.Hosting;

/// <summary>Adapts the broker's rules for routes to the gateways.</summary>
internal sealed class LocalRoutes(ILocalBroker broker, ClientServices services) : ILocalRoutes
{
    private readonly DroppedCopies _dropped = new(services);
    private readonly RouteTopicCreator _topics = new(services);

    private MetadataSnapshot Snapshot => services.Metadata.Snapshot;

    private bool HasLogins => services.Options.Authentication.Mode != AuthenticationMode.Off;

    /// <summary>
    /// Only a login can show a broker that a connection is a gateway's, and older brokers know no grants.
    /// </summary>
    private bool CanGrant => HasLogins
        && services.Options.Authorization.Mode != AuthorizationMode.Off
        && Snapshot.FeatureLevel >= FeatureLevel.QueueModel;

    public CopyPath PathTo(GatewayCaller caller, string action, string topic)
    {
        if (CanGrant && !new AccessCheck(services, caller.Session.User, caller.Address, action).Access
            .Allows(AclResourceType.Topic, topic, AclOperation.Write))
        {
            return CopyPath.Granted;
        }

        broker.Authorize(caller, action, AclResourceType.Topic, topic, AclOperation.Write);
        var snapshot = Snapshot;
        var mayHold = snapshot.FeatureLevel >= FeatureLevel.QueueModel
            && snapshot.Topics.TryGetValue(topic, out var info)
            && (info.Config.Depth.Overflow == Overflow.Hold
                || info.Subscriptions.Any(static one => one.Settings.Depth.Overflow == Overflow.Hold));
        return mayHold ? CopyPath.NoWait : CopyPath.Direct;
    }

    public bool IsTrusted(CatalogEntry route) => !CanGrant
        || services.Options.Authorization.Mode != AuthorizationMode.Enforce
        || RouteGrants.IsTrusted(Snapshot, route);

    public bool SharesTenant(string source, string destination) =>
        Snapshot.Security.Tenants is var tenants && tenants.Of(source) is { } owner && owner == tenants.Of(destination);

    public void ReportDropped(string source, string destination, DropReason reason) =>
        _dropped.Add(source, destination, reason);

    public async ValueTask<bool> TryOpenAsync(string topic, CancellationToken cancellationToken)
    {
        try
        {
            return await _topics.TryOpenAsync(topic, cancellationToken);
        }
        catch (BrokerException error)
        {
            throw new ClusterLogException(error.Code, error.Message);
        }
    }
}
