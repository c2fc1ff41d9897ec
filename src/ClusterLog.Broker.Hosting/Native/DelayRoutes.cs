using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Queues;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Hosting.Native;

/// <summary>The rows of <see cref="ApiTable"/> that cancel and reschedule delayed records.</summary>
internal static class DelayRoutes
{
    public static ApiRoute[] Of(DelayService delays) =>
    [
        ApiRoute.Async<FindDelayedRequest>(async (request, body) =>
        {
            var (records, next, end, topic) = await delays.FindAsync(
                request, KeyOf(body.Log), body.MessageId, body.From);
            request.Succeed(new FindDelayedResponse(records, next, end, topic.Id, topic.Partitions.Length));
        }),
        ApiRoute.Async<ChangeDelayRequest>(async (request, body) => request.Succeed(new ChangeDelayResponse(
            await delays.ChangeAsync(request, KeyOf(body.Log), body.Offset, body.DueAt)))),
    ];

    private static PartitionKey KeyOf(LogAddress log) => new(log.Topic, log.Partition, log.TopicId);
}
