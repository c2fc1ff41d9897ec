using Microsoft.AspNetCore.Connections;

namespace ClusterLog.Broker.Hosting.Connections;

/// <summary>A wire protocol for clients. All protocols share the broker's connection limits, TLS and logins.</summary>
internal interface IClientProtocol
{
    FramedConnection Accept(ConnectionContext transport);
}
