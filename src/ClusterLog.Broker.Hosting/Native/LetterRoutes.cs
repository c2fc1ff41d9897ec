using ClusterLog.Broker.Services.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Hosting.Native;

/// <summary>The rows of <see cref="ApiTable"/> that show dead letters.</summary>
internal static class LetterRoutes
{
    public static ApiRoute[] Of(DeadLetterService letters) =>
    [
        ApiRoute.Async<DescribeSubscriptionsRequest>(async (request, body) =>
            request.Succeed(new DescribeSubscriptionsResponse(await letters.DescribeAsync(request, body.Names)))),

        ApiRoute.Async<DeadLettersRequest>(async (request, body) =>
        {
            var place = new TopicPartition(body.Topic, body.Partition);
            var (ranges, count, end) = body.Remove.Count == 0
                ? await letters.ListAsync(request, body.Subscription, place, body.From, body.SkipsLeased)
                : ([], await letters.RemoveAsync(request, body.Subscription, place, body.Remove), 0);
            request.Succeed(new DeadLettersResponse(ranges, count, end));
        }),
    ];
}
