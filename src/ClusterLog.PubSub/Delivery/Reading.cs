using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.PubSub.Calls;
using ClusterLog.PubSub.Resources;
using ClusterLog.PubSub.Wire;
using Grpc.Core;

namespace ClusterLog.PubSub.Delivery;

/// <summary>Finds the subscription that a caller receives from or settles in.</summary>
internal static class Reading
{
    /// <summary>With growing pauses, these retries take about four seconds.</summary>
    private const int LagRetriesMax = 20;

    private static readonly TimeSpan LagPause = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// Authorizes, and runs an action. It runs again if the topic is deleted, which moves the records, and while
    /// another broker has not yet heard of the subscription or its topic.
    /// </summary>
    public static async Task<T> ReadAsync<T>(
        this PubSubCall call, ResourceName name, Func<StoredSubscription, Task<T>> action)
    {
        call.Authorize(name, AclOperation.Read);
        var retries = 0;
        while (true)
        {
            var subscription = await call.FindSubscriptionAsync(name);
            call.AuthorizeTopicOf(subscription);
            if (PushMapping.IsPushed(call, subscription.Name))
            {
                // Push may just have been turned off through another broker.
                await call.SyncAsync();
            }

            try
            {
                await call.FollowAsync(subscription.Topic);
                return await action(subscription);
            }
            catch (ClusterLogException error) when (
                error.Code is ErrorCode.UnknownSubscription or ErrorCode.UnknownTopic or ErrorCode.TopicIdMismatch)
            {
                await call.SyncAsync();
                if (!call.IsCurrent(subscription))
                {
                    continue;
                }

                if (++retries > LagRetriesMax)
                {
                    throw Statuses.Of(StatusCode.Unavailable, "The subscription is not available yet.");
                }

                await Task.Delay(retries * LagPause, call.Broker.Clock, call.Aborted);
            }
        }
    }

    /// <summary>False if the subscription or its topic has been deleted since it was found.</summary>
    public static bool IsCurrent(this PubSubCall call, StoredSubscription subscription) =>
        call.Broker.FindSubscription(subscription.Name) == (subscription.Topic.Name, subscription.Version);

    public static bool IsExactlyOnce(this PubSubCall call, StoredSubscription subscription) =>
        Lookup.Subscriptions.Find(call.Broker.Catalog, subscription.Name)?.EnableExactlyOnceDelivery == true;

    public static void RequirePull(this PubSubCall call, StoredSubscription subscription)
    {
        if (PushMapping.IsPushed(call, subscription.Name))
        {
            throw Statuses.Of(StatusCode.FailedPrecondition, "This method is not supported for a push subscription.");
        }
    }
}
