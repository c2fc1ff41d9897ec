using ClusterLog.Broker.Hosting.Native;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Features.Native;

/// <summary>The API that publishes through routes.</summary>
internal static class PublishRoutes
{
    public static ApiRoute Of(ClientServices services) => ApiRoute.Async<PublishRoutedRequest>(async (request, body) =>
    {
        services.RequireCaughtUp();

        // From this level on, a gateway can log in for any caller.
        FeatureGate.Require(FeatureLevel.Tenants, "publishing through a route", services.Metadata);
        var publisher = services.RoutePublisher ?? throw new BrokerException(
            ErrorCode.InvalidArgument,
            "A TestCluster cannot publish through routes. Test against `clusterlog-server dev`.");

        // Parsing and routing must not hold up the connection's thread.
        await Task.Yield();
        request.Succeed(new PublishRoutedResponse(await publisher.PublishAsync(request.Caller, body.Message)));
    });
}
