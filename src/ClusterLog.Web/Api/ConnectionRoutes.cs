using ClusterLog.Client;
using ClusterLog.Protocol;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;

namespace ClusterLog.Web.Api;

/// <summary>Client connections of all protocols and brokers.</summary>
internal static class ConnectionRoutes
{
    public static void Map(IEndpointRouteBuilder api)
    {
        var routes = api.MapGroup("").WithTags("Connections");
        routes.MapGet("/connections", ListAllAsync).Named("listConnections", "List client connections");
        routes.MapDelete("/connections/{id}", static (ApiCall call, string id, string? reason) =>
                call.Admin.Connections.CloseAsync(id, reason, call.Aborted).NoContentAsync())
            .Named("closeConnection", "Close a client connection");
        routes.MapGet("/topics/{topic}/connections", static (ApiCall call, string topic, int? limit, string? cursor) =>
                ListAsync(call, new() { Topic = topic }, new(limit, cursor)))
            .Named("listTopicConnections", "List a topic's producers and consumers");
        routes.MapGet(
                "/subscriptions/{subscription}/connections",
                static (ApiCall call, string subscription, int? limit, string? cursor) =>
                    ListAsync(call, new() { Subscription = subscription }, new(limit, cursor)))
            .Named("listSubscriptionConnections", "List the consumers of a subscription or queue");
    }

    private static Task<ConnectionPage> ListAllAsync(
        ApiCall call, string? protocol, string? user, int? broker, int? limit, string? cursor)
    {
        var filter = new ConnectionFilter
        {
            Protocol = protocol is null ? null : Require.Name<ConnectionProtocol>(protocol, nameof(protocol)),
            User = user,
            Broker = broker is { } id ? new BrokerId(id) : null,
        };
        return ListAsync(call, filter, new(limit, cursor));
    }

    private static async Task<ConnectionPage> ListAsync(ApiCall call, ConnectionFilter filter, PageQuery query)
    {
        var list = await call.Admin.Connections.ListAsync(filter, call.Aborted);
        var page = query.Of(list.Connections, static one => one.Id);
        return new(page.Items, page.Next, list.Connections.Count, list.HiddenCount, list.Unanswered);
    }

    /// <param name="Total">The number of items in all pages.</param>
    internal sealed record ConnectionPage(
        IReadOnlyList<ConnectionDescription> Items,
        string? Next,
        int Total,
        int HiddenCount,
        IReadOnlyList<UnansweredBroker> Unanswered);
}
