using ClusterLog.Broker.Services.Queues;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Queues.Pending;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Hosting.Native;

/// <summary>The rows of <see cref="ApiTable"/> for named consumers and their pending records.</summary>
internal static class PendingRoutes
{
    public static ApiRoute[] Of(PendingService pending, PendingReadService reads) =>
    [
        ApiRoute.Async<ReceivePendingRequest>(async (request, body) =>
        {
            var arguments = new ReceiveArguments(
                body.Subscription, body.Partitions, QueueWork.CommitMilliseconds, body.MaxWaitMs, body.MaxRecords,
                body.MaxBytes, Isolates: false, PollId: body.RequestId);
            var named = new NamedReceive(body.Consumer, body.RequestId, body.AutoAcks);
            var result = await pending.ReceiveAsync(request, arguments, named);
            request.Succeed(new ReceiveResponse(result.Topic, result.Partition, 0, result.Batches, result.Leases)
            {
                TopicId = result.TopicId,
            });
        }),
        ApiRoute.Async<ReadPendingRequest>(async (request, body) =>
        {
            var (batches, next, topicId) = await reads.ReadAsync(request, body.Target, body.Offsets, body.MaxBytes);
            request.Succeed(new ReadPendingResponse(batches, next, topicId));
        }),
        ApiRoute.Async<AckPendingRequest>(async (request, body) => request.Succeed(new AckPendingResponse(
            await pending.AckAsync(request, body.Target, body.RequestId, body.Offsets, body.TimeoutMs)))),
        ApiRoute.Async<ClaimPendingRequest>(async (request, body) =>
        {
            var receipt = await pending.ClaimAsync(request, body.Target, body.RequestId, body.Claim, body.TimeoutMs);
            request.Succeed(new ClaimPendingResponse(receipt.Records, receipt.Number));
        }),
        ApiRoute.Async<ListPendingRequest>(async (request, body) =>
        {
            var (totals, consumers, records) = await reads.ListAsync(request, body.Target, body.Query);
            request.Succeed(new ListPendingResponse(totals, consumers, records));
        }),
        ApiRoute.Async<AlterPendingRequest>(async (request, body) => request.Succeed(new AlterPendingResponse(
            await pending.AlterAsync(request, body.Target, body.RequestId, body.Alteration, body.TimeoutMs)))),
    ];
}
