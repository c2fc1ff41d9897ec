using ClusterLog.Broker.Services.Admin;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Hosting.Native;

/// <summary>The APIs that list and close client connections.</summary>
internal static class ConnectionRoutes
{
    public static ApiRoute[] Of(ConnectionService connections) =>
    [
        ApiRoute.Pooled<ListConnectionsRequest>((request, body) =>
        {
            var query = new ConnectionQuery(body.Protocol, body.User, body.Topic, body.Subscription);
            var (listed, hidden, next) = connections.List(request, query, body.After);
            request.Succeed(new ListConnectionsResponse(listed, hidden, next));
        }),
        ApiRoute.Pooled<CloseConnectionRequest>((request, body) =>
        {
            connections.Close(request, body.Id, body.Reason);
            request.Succeed(new CloseConnectionResponse());
        }),
    ];
}
