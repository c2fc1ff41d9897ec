using ClusterLog.Broker.Services.Admin;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Hosting.Native;

/// <summary>The API that grows a topic in key order.</summary>
internal static class GrowthRoutes
{
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(1);

    public static ApiRoute[] Of(GrowthService growth) =>
    [
        ApiRoute.Async<GrowTopicRequest>(async (request, body) =>
        {
            await growth.BeginAsync(request, body.Name, body.TopicId, body.Partitions, body.TimeoutMs);
            var closed = await growth.WaitUntilOpenAsync(request, body.Name, ProgressInterval);
            request.Succeed(new GrowTopicResponse(closed));
        }),
    ];
}
