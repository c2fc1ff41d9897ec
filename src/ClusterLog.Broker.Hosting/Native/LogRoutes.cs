using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Logs;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Hosting.Native;

/// <summary>The rows of <see cref="ApiTable"/> for record ids.</summary>
internal static class LogRoutes
{
    public static ApiRoute[] Of(LogReadService reads, LogChangeService changes) =>
    [
        ApiRoute.Async<ReadRangeRequest>(async (request, body) =>
        {
            var offsets = (body.FirstOffset, body.EndOffset);
            var (batches, first, end, stable) = await reads.ReadRangeAsync(
                request,
                KeyOf(body.Log),
                new(body.From.ToId(), body.To.ToId(), offsets, body.IsReverse, body.CountMax, body.BytesMax));
            request.Succeed(new ReadRangeResponse(batches, first, end, stable));
        }),
        ApiRoute.Async<ReadOffsetsRequest>(async (request, body) =>
        {
            if (body.BytesMax == 0)
            {
                var times = await reads.FindTimesAsync(request, KeyOf(body.Log), body.Offsets);
                request.Succeed(new ReadOffsetsResponse(times.Length, [], times));
                return;
            }

            if (!request.Caller.Quota.MayFetch(request))
            {
                return;
            }

            var (count, batches) = await reads.ReadAtAsync(request, KeyOf(body.Log), body.Offsets, body.BytesMax);
            request.Succeed(new ReadOffsetsResponse(count, batches, []));
        }),
        ApiRoute.Async<DescribeLogRequest>(async (request, body) =>
        {
            var (length, first, end, last, hidden, added, fence) = await reads.DescribeAsync(request, KeyOf(body.Log));
            request.Succeed(new DescribeLogResponse(
                length, first, end, WireRecordId.Of(last), WireRecordId.Of(hidden), end - added, fence));
        }),
        ApiRoute.Async<AwaitRecordsRequest>(async (request, body) => request.Succeed(new AwaitRecordsResponse(
            await reads.AwaitAsync(request, KeyOf(body.Log), body.Offset, body.MaxWaitMs)))),
        ApiRoute.Async<HideRecordsRequest>(async (request, body) => request.Succeed(new HideRecordsResponse(
            await changes.HideAsync(request, KeyOf(body.Log), [.. body.Ids.Select(static id => id.ToId())])))),
        ApiRoute.Async<TrimLogRequest>(async (request, body) => request.Succeed(new TrimLogResponse(
            await changes.TrimAsync(
                request, KeyOf(body.Log), body.LengthMax, body.MinId.ToId(), body.IsApproximate, body.Limit)))),
    ];

    private static PartitionKey KeyOf(LogAddress log) => new(log.Topic, log.Partition, log.TopicId);
}
