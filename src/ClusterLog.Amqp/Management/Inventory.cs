using ClusterLog.Amqp.Topology;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Amqp.Management;

/// <summary>Lists what the caller may describe in the virtual hosts of a route. The brokers filter the lists.</summary>
internal static class Inventory
{
    public static async Task<IReadOnlyList<QueueSummary>> QueuesAsync(ManagementCall call) =>
    [
        .. from queue in await call.Admin.Queues.ListAsync(call.Aborted)
           where call.Covers(queue.VirtualHost) && !queue.Name.StartsWith(Queue.ReplyTo, StringComparison.Ordinal)
           where !QueueNames.IsReader(queue.StoredName, queue.Topic)
           select queue,
    ];

    /// <summary>The declared exchanges and bindings, without the built-in ones.</summary>
    public static async Task<IReadOnlyList<RouteDefinition>> RoutesAsync(ManagementCall call) =>
    [
        .. from route in await call.Admin.Routes.ListAsync(call.Aborted)
           where VirtualHostOf(route) is { } host && call.Covers(host)
           select route,
    ];

    public static async Task<IReadOnlyList<string>> VirtualHostsAsync(ManagementCall call) =>
        VirtualHostsOf(call, await QueuesAsync(call), await RoutesAsync(call));

    /// <summary>The default virtual host or that of the route, and those that hold something.</summary>
    public static IReadOnlyList<string> VirtualHostsOf(
        ManagementCall call, IEnumerable<QueueSummary> queues, IEnumerable<RouteDefinition> routes) =>
    [
        .. queues.Select(static queue => queue.VirtualHost)
            .Concat(routes.Select(VirtualHostOf).OfType<string>())
            .Concat(ConfiguredHosts(call))
            .Append(call.VirtualHostName ?? QueueNames.DefaultVirtualHost)
            .Distinct()
            .Order(StringComparer.Ordinal),
    ];

    private static IEnumerable<string> ConfiguredHosts(ManagementCall call) =>
        from entry in call.Broker.Catalog.List(PolicyEntries.HostKind)
        let host = VirtualHostDefinition.Of(entry)
        where host is not null && call.Covers(host.Name)
        where call.Broker.Allows(call.Lease.Caller, entry.Key.Type, entry.Key.Resource, AclOperation.Describe)
        select host.Name;

    private static string? VirtualHostOf(RouteDefinition route) => route switch
    {
        ExchangeDefinition exchange => exchange.VirtualHost,
        BindingDefinition binding => binding.VirtualHost,
        _ => null,
    };
}
