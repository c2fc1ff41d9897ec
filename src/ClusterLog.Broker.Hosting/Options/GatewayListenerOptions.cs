using ClusterLog.Broker.Foundation.Options;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;

namespace ClusterLog.Broker.Hosting.Options;

/// <summary>The listener of a gateway. It follows the client port's TLS mode.</summary>
internal class GatewayListenerOptions : ListenerOptions
{
    /// <summary>Maximum open connections. Further ones are closed at once.</summary>
    public int ConnectionsMax { get; set; } = 4096;

    /// <summary>Serves the connections of a protocol other than HTTP, after TLS. The hosting process sets it.</summary>
    internal Func<IServiceProvider, ConnectionDelegate>? ConnectionHandler { get; set; }

    /// <summary>Serves the requests of an HTTP protocol. The hosting process sets it.</summary>
    internal Func<IServiceProvider, RequestDelegate>? RequestHandler { get; set; }
}
