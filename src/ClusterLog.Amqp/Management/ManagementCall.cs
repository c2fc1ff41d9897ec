using ClusterLog.Amqp.Connections;
using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Topology;
using ClusterLog.Client;
using ClusterLog.Gateways.Sessions;
using Microsoft.AspNetCore.Http;

namespace ClusterLog.Amqp.Management;

/// <summary>One request of a caller who is logged in. One call at a time.</summary>
internal sealed class ManagementCall(Dictionary<string, string> parameters, HttpContext context)
{
    private JsonBody? _body;

    public required ManagementOptions Options { get; init; }

    public required AmqpGateway Gateway { get; init; }

    public required ClientLease Lease { get; init; }

    /// <summary>The user's name. With authentication off it is the one that the caller gave, as in AMQP.</summary>
    public required string User { get; init; }

    public required ReadOnlyMemory<byte> BodyBytes { get; init; }

    /// <summary>Counts bytes against the listener's memory until the response is sent. Fails at the limit.</summary>
    public required Action<int> Reserve { get; init; }

    /// <summary>
    /// Sends the reply, for a route that must act afterwards. False if the client has left, or was too slow. HTTP has
    /// no receipt, so true only says that the last byte was handed to a connection that was open.
    /// </summary>
    public required Func<ManagementReply, Task<bool>> TrySendAsync { get; init; }

    /// <summary>Cancelled when the client leaves or its login ends.</summary>
    public required CancellationToken Aborted { get; init; }

    public string? ContentType => context.Request.ContentType;

    /// <summary>An empty body counts as an empty object.</summary>
    public JsonBody Body => _body ??= JsonBody.Parse(BodyBytes);

    public IServiceProvider Services => context.RequestServices;

    public Admin Admin => Lease.Client.Admin;

    public ILocalBroker Broker => Gateway.Broker;

    /// <summary>Null for a route that covers all virtual hosts.</summary>
    public string? VirtualHostName => parameters.GetValueOrDefault("vhost");

    public VirtualHost Host => field ??= HostOf(this["vhost"]);

    /// <summary>A parameter of the route, decoded.</summary>
    public string this[string name] => parameters[name];

    /// <summary>A name in the path; null if the route has no such parameter.</summary>
    public string? FindName(string parameter) => parameters.TryGetValue(parameter, out var name)
        ? ManagementRoute.RequireShort(parameter, name)
        : null;

    public string? Query(string name) => context.Request.Query.TryGetValue(name, out var values) ? values[0] : null;

    public VirtualHost HostOf(string name) => name.Length > 0
        ? new(ManagementRoute.RequireShort("vhost", name), Lease, Broker, Gateway.Topology)
        : throw ManagementException.BadRequest("the name of a virtual host cannot be empty; the default is %2F");

    /// <summary>Whether the route covers a virtual host.</summary>
    public bool Covers(string virtualHost) => VirtualHostName is null || VirtualHostName == virtualHost;

    /// <summary>The error with the caller's own names, and without those that it may not see.</summary>
    public Exception Explain(ClusterLogException error)
    {
        var reason = AmqpException.From(error);
        return VirtualHostName is { Length: > 0 } ? Host.Explain(reason, error) : reason;
    }
}
