using ClusterLog.Broker.Services.Channels;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Channels;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Hosting.Native;

/// <summary>The APIs of channels.</summary>
internal static class ChannelRoutes
{
    public static ApiRoute[] Of(ChannelService channels) =>
    [
        ApiRoute.Pooled<PublishToChannelsRequest>((request, body) => request.Succeed(
            new PublishToChannelsResponse([.. Bounded(body.Messages).Select(one => Publish(channels, request, one))]))),
        ApiRoute.Command<UpdateSubscriberRequest, UpdateSubscriberResponse>((request, body) =>
        {
            // On the connection's thread, which keeps the updates in order.
            Update(channels, request, body);
            return Task.CompletedTask;
        }),
        ApiRoute.Async<PollSubscriberRequest>(async (request, body) => request.Succeed(new PollSubscriberResponse(
            await channels.PollAsync(request, body.Subscriber, body.MaxWaitMs)))),
        ApiRoute.Pooled<ListChannelsRequest>((request, body) => request.Succeed(new ListChannelsResponse(
            body.Keys.Count > 0
                ? channels.Count(request, Bounded(body.Keys))
                : channels.List(request, body.Kind, body.Filter, body.From)))),
    ];

    // Publishers share a request, so one denied message must not fail the others.
    private static PublicationResult Publish(ChannelService channels, ClientRequest request, ChannelPublication message)
    {
        try
        {
            return new(channels.Publish(request, message.Channel, message.Value), ErrorCode.None, "");
        }
        catch (BrokerException refusal)
        {
            return new(0, refusal.Code, refusal.Message);
        }
    }

    private static void Update(ChannelService channels, ClientRequest request, UpdateSubscriberRequest body)
    {
        switch (body.Action)
        {
            case SubscriberAction.Open:
                channels.Open(request, body.Subscriber);
                break;
            case SubscriberAction.Subscribe:
                channels.Subscribe(request, body.Subscriber, Bounded(body.Keys));
                break;
            case SubscriberAction.Unsubscribe:
                channels.Unsubscribe(request, body.Subscriber, Bounded(body.Keys));
                break;
            default:
                channels.Close(request, body.Subscriber);
                break;
        }
    }

    private static IReadOnlyList<T> Bounded<T>(IReadOnlyList<T> items) => items.Count <= ChannelLimits.ItemsMax
        ? items
        : throw new BrokerException(
            ErrorCode.InvalidArgument, $"A request has at most {ChannelLimits.ItemsMax} items; found {items.Count}.");
}
