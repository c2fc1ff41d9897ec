using ClusterLog.Broker.Services.Queues;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Hosting.Native;

/// <summary>The row of <see cref="ApiTable"/> for checking leases.</summary>
internal static class LeaseCheckRoutes
{
    public static ApiRoute Of(LeaseCheckService checks) => ApiRoute.Async<CheckLeasesRequest>(async (request, body) =>
        request.Succeed(new CheckLeasesResponse(await checks.FindEndedAsync(
            request, body.Subscription, new(body.Topic, body.Partition, body.TopicId), body.Leases))));
}
