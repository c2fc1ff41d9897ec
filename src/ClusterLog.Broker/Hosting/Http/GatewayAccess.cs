using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Authentication;

namespace ClusterLog.Broker.Hosting.Http;

/// <summary>What the broker offers to routes that the hosting process adds. A service of the HTTP listener.</summary>
/// <param name="ClientAddress">The advertised client address, known once the broker listens.</param>
/// <param name="Login">Null if authentication is off.</param>
internal sealed record GatewayAccess(Func<ListenAddress> ClientAddress, HttpLogin? Login, ClientServices Services);
