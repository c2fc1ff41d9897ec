using ClusterLog.Broker.Services.Admin;
using ClusterLog.Broker.Services.Queues;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Hosting.Native;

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
            new(
                body.Name, body.CreationId, body.Partitions, body.Replicas,
                body.TopicConfig, body.Settings, body.Changes, body.OwnerTimeoutMs)
            {
                OwnerSession = body.OwnerSession,
                HoldsRedriven = body.HoldsRedriven,
            },
            body.TimeoutMs)))),

        ApiRoute.Async<AttachQueueRequest>(async (request, body) =>
        {
            var wanted = new Attachment(body.Queue, body.AttachmentId, body.Role, body.HeartbeatTimeoutMs)
            {
                Session = body.Session,
                Priority = body.Priority,
            };
            var queueId = await queues.AttachAsync(request, wanted, body.QueueId, body.TimeoutMs);
            request.Succeed(new AttachQueueResponse(queueId));
        }),

        ApiRoute.Async<CountQueueRequest>(async (request, body) =>
        {
            var (count, consumers) = await counts.CountAsync(request, body.Subscription, new(body.Topic, body.Partition), body.Purges, body.TimeoutMs);
            request.Succeed(new CountQueueResponse(
                count.Ready, count.Delayed, count.Retrying, count.InFlight, consumers, count.Purged)
            {
                Uninspected = count.Uninspected,
                Parked = count.Parked,
            });
        }),
    ];
}
