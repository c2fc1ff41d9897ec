using ClusterLog.Broker.Controllers.Sessions;
using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Hosting.Telemetry;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Authentication;
using ClusterLog.Protocol.Transports;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Hosting.Http;

/// <summary>What the broker offers to routes that the hosting process adds. A service of the HTTP listener.</summary>
/// <param name="ClientAddress">The advertised client address, known once the broker listens.</param>
/// <param name="Login">Null if authentication is off.</param>
/// <param name="Dialer">Connects to the brokers' client ports with TLS; null if this broker's has none.</param>
internal sealed record GatewayAccess(
    Func<ListenAddress> ClientAddress, HttpLogin? Login, ClientServices Services, Dialer? Dialer)
{
    public required SessionKeeper Sessions { get; init; }

    public required HostMetrics Metrics { get; init; }

    public required BrokerOptions Options { get; init; }

    public required MetricsSurvey Survey { get; init; }
}
