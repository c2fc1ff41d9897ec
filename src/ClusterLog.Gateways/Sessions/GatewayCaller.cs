using System.Net;

namespace ClusterLog.Gateways.Sessions;

/// <summary>A verified user at an address. ACLs apply to both.</summary>
internal readonly record struct GatewayCaller(Session Session, IPAddress Address);
