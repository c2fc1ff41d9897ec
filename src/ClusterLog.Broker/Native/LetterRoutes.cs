using ClusterLog.Broker.Services.Queues;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Native;

/// <summary>The rows of <see cref="ApiTable"/> that show dead letters.</summary>
internal static class LetterRoutes
{
    public static ApiRoute[] Of(SubscriptionService subscriptions, DeadLetterService letters) =>
    [
        ApiRoute.Async<DescribeSubscriptionsRequest>(async (request, body) =>
        {
            var listed = await subscriptions.DescribeAsync(request, body.Names);
            var isList = body.Names.Count == 0;
            listed = await letters.AddPlacesAsync(isList ? letters.WithoutBuffers(listed) : listed, isList);
            request.Succeed(new DescribeSubscriptionsResponse(listed));
        }),

        ApiRoute.Async<DeadLettersRequest>(async (request, body) =>
        {
            var (ranges, count, end) = body.Remove.Count == 0
                ? await letters.ListAsync(request, body.Subscription, body.Topic, body.From, body.SkipsLeased)
                : ([], await letters.RemoveAsync(request, body.Subscription, body.Topic, body.Remove), 0);
            request.Succeed(new DeadLettersResponse(ranges, count, end));
        }),
    ];
}
