using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Gateways.Sessions;

/// <summary>What the hosting broker decides about the copies that exchanges and SNS topics make. Thread safe.</summary>
internal interface ILocalRoutes
{
    /// <summary>
    /// Holds until the metadata changes. Where routes cannot grant access yet, as during an upgrade, this audits a
    /// denial of <paramref name="action"/> and fails with AccessDenied unless the caller has Write on the topic.
    /// </summary>
    CopyPath PathTo(GatewayCaller caller, string action, string topic);

    /// <summary>
    /// Whether someone with Write on its destinations made the route. True where that does not matter.
    /// </summary>
    bool IsTrusted(CatalogEntry route);

    /// <summary>Whether both belong to one tenant. Both names are those in ACLs.</summary>
    bool SharesTenant(string source, string destination);

    /// <summary>Counts and logs a copy that its destination does not get. Both names are those in ACLs.</summary>
    void ReportDropped(string source, string destination, DropReason reason);

    /// <summary>
    /// Creates one of the <see cref="RouteTopics"/> if it is missing. False if it cannot be used, as during an upgrade.
    /// </summary>
    ValueTask<bool> TryOpenAsync(string topic, CancellationToken cancellationToken);
}
