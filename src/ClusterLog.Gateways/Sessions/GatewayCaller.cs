using System.Net;
using ClusterLog.Protocol.Tracking;

namespace ClusterLog.Gateways.Sessions;

/// <summary>A verified user at an address. ACLs apply to both.</summary>
internal readonly record struct GatewayCaller(Session Session, IPAddress Address)
{
    /// <inheritdoc cref="CallerShares.OwnerOf"/>
    public string BudgetOwner => CallerShares.OwnerOf(Session.User, Address);
}
