using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Admin;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Hosting.Native;

/// <summary>The APIs that grow a topic in key order, and that resize it.</summary>
internal static class GrowthRoutes
{
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(1);

    public static ApiRoute[] Of(GrowthService growth, MoveService moves) =>
    [
        ApiRoute.Async<GrowTopicRequest>(async (request, body) =>
        {
            await growth.BeginAsync(
                request, body.Name, body.TopicId, body.Partitions, body.TimeoutMs, null, body.Force, body.ChoosesScope);
            var (closed, scope) = await growth.WaitUntilOpenAsync(request, body.Name, ProgressInterval);
            request.Succeed(new GrowTopicResponse(closed) { CompactionScope = scope });
        }),
        ApiRoute.Async<ResizeTopicRequest>(async (request, body) =>
        {
            // The replica count changes first, and must stay if the partitions are refused.
            if (body.Partitions != 0 && body.Replicas != 0)
            {
                new DryRun(request).AddPartitions(body.Name, body.Partitions);
            }

            var topic = await moves.ResizeAsync(
                request, body.Name, body.TopicId, body.Partitions, body.Replicas, body.Force, body.TimeoutMs);
            request.Succeed(new ResizeTopicResponse(topic.Partitions.Length, topic.ReplicaCount));
        }),
    ];
}
