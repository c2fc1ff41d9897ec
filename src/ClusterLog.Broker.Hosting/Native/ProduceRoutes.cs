using ClusterLog.Broker.Services.Logs;
using ClusterLog.Broker.Services.Producing;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Hosting.Native;

/// <summary>The rows of <see cref="ApiTable"/> for producers.</summary>
internal static class ProduceRoutes
{
    public static ApiRoute[] Of(ProduceService produce) =>
    [
        ApiRoute.Pooled<InitProducerRequest>((request, body) => request.Succeed(new InitProducerResponse(
            produce.InitProducer(request, body.ProducerName).Value, ProducerEpoch: 0))),

        ApiRoute.Inline<ProduceRequest>((request, body) =>
        {
            if (!body.WantsRecordIds || ProducedIds.TryRequest(request, body.Acks))
            {
                produce.Produce(
                    request,
                    new(body.Topic, body.Partition, body.TopicId),
                    body.Batch,
                    body.Acks,
                    body.TimeoutMs,
                    body.Backlog,
                    body.IsTransactional,
                    partitionCount: body.PartitionCount);
            }
        }),

        new(ApiKey.ProduceMany, (ref reader, request) =>
        {
            if (!RequestFrame.TryReadBody(ref reader, request.Header, out ProduceManyRequest body))
            {
                request.FailMalformed(reader.Error);
            }
            else if (body.Batches.Count is 0 or > ProduceManyRequest.BatchesMax)
            {
                request.FailMalformed(
                    $"Expected 1 to {ProduceManyRequest.BatchesMax} batches, found {body.Batches.Count}.");
            }
            else
            {
                StartEach(produce, request, body);
                return true;
            }

            // The other batches' correlation ids get no response, so the client must not wait for one.
            return false;
        }),
    ];

    /// <summary>Each batch is a request of its own, so a partition that waits delays no other.</summary>
    private static void StartEach(ProduceService produce, ClientRequest first, in ProduceManyRequest body)
    {
        // Copied first, because a request object is reused once it is answered.
        var (connection, header, startedAt) = (first.Connection, first.Header, first.StartedAt);
        for (var i = 0; i < body.Batches.Count; i++)
        {
            var (request, (partition, batch)) = (first, body.Batches[i]);
            if (i > 0)
            {
                connection.Window.Enter();
                var id = unchecked(header.CorrelationId + (uint)i);
                request = ClientRequest.Of(connection, header with { CorrelationId = id }, startedAt);
            }

            if (request.Caller.Quota.TryAdmit(request, ApiQuotas.ClassOf(ApiKey.Produce)!.Value, batch.Length))
            {
                produce.Produce(
                    request,
                    new(body.Topic, partition, body.TopicId),
                    batch,
                    body.Acks,
                    body.TimeoutMs,
                    body.Backlog,
                    body.IsTransactional,
                    partitionCount: body.Batches[i].PartitionCount);
            }
        }
    }
}
