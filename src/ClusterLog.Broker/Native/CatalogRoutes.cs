using ClusterLog.Broker.Services.Admin;
using ClusterLog.Broker.Services.Queues;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Native;

/// <summary>The rows of <see cref="ApiTable"/> for the catalog and for managing queues.</summary>
internal static class CatalogRoutes
{
    public static ApiRoute[] Of(CatalogService catalog, QueueService queues, CountService counts) =>
    [
        ApiRoute.Async<AlterCatalogRequest>(async (request, body) => request.Succeed(new AlterCatalogResponse(
            await catalog.AlterAsync(request, body.ChangeId, body.Changes, body.TimeoutMs)))),

        ApiRoute.Pooled<ListCatalogRequest>((request, body) =>
        {
            var (entries, hasMore) = catalog.List(request, body.Kind, body.After);
            request.Succeed(new ListCatalogResponse(entries, hasMore));
        }),

        ApiRoute.Async<CreateQueueRequest>(async (request, body) => request.Succeed(new CreateQueueResponse(await queues.CreateAsync(
            request,
            new(body.Name, body.CreationId, body.Partitions, body.Replicas, body.TopicConfig, body.Settings, body.Changes, body.OwnerTimeoutMs),
            body.TimeoutMs)))),

        ApiRoute.Async<AttachQueueRequest>(async (request, body) => request.Succeed(new AttachQueueResponse(
            await queues.AttachAsync(request, new(body.Queue, body.AttachmentId, body.Role, body.HeartbeatTimeoutMs), body.QueueId, body.TimeoutMs)))),

        ApiRoute.Async<CountQueueRequest>(async (request, body) =>
        {
            var (count, consumers) = await counts.CountAsync(request, body.Subscription, new(body.Topic, body.Partition), body.Purges, body.TimeoutMs);
            request.Succeed(new CountQueueResponse(count.Ready, count.Delayed, count.Retrying, count.InFlight, consumers, count.Purged));
        }),
    ];
}
