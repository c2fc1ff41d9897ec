using ClusterLog.Protocol;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Client.Tests.Support;

/// <content>Subscriptions, as those see them who manage them.</content>
internal sealed partial class FakeConnection
{
    private Task DispatchSubscriptionAsync(ref WireReader reader, in RequestHeader header)
    {
        var id = header.CorrelationId;
        switch (header.Api)
        {
            case ApiKey.CreateSubscription:
                var created = Body<CreateSubscriptionRequest>(ref reader, header);
                return DoOnceAsync(
                    id, _cluster.Subscriptions.TryAdd(created.Name, new FakeSubscription(created)), ErrorCode.SubscriptionAlreadyExists, new CreateSubscriptionResponse());
            case ApiKey.AlterSubscription:
                var altered = Body<AlterSubscriptionRequest>(ref reader, header);
                return DoOnceAsync(
                    id, _cluster.Subscriptions.ContainsKey(altered.Name), ErrorCode.UnknownSubscription, new AlterSubscriptionResponse(altered.Settings));
            case ApiKey.DeleteSubscription:
                var deleted = Body<DeleteSubscriptionRequest>(ref reader, header).Name;
                return DoOnceAsync(
                    id, _cluster.Subscriptions.Remove(deleted), ErrorCode.UnknownSubscription, new DeleteSubscriptionResponse());
            case ApiKey.DescribeSubscriptions:
                var names = Body<DescribeSubscriptionsRequest>(ref reader, header).Names;
                return AnswerAsync(id, new DescribeSubscriptionsResponse([.. _cluster.Subscriptions.Values
                    .Where(subscription => names.Count == 0 || names.Contains(subscription.Name)).Select(Describe)]));
            default:
                return RefuseAsync(id, ErrorCode.UnknownApi);
        }
    }

    private Task DoOnceAsync<TResponse>(uint id, bool isDone, ErrorCode refusal, TResponse response)
        where TResponse : IWireFields<TResponse>
    {
        if (!isDone)
        {
            return RefuseAsync(id, refusal);
        }

        MaybeDrop();
        return AnswerAsync(id, response);
    }

    /// <summary>With the partitions that this broker leads; the time of what is left is its offset.</summary>
    private ListedSubscription Describe(FakeSubscription subscription) => new(
        subscription.Name,
        subscription.Topic,
        subscription.Settings,
        TopicName.IsPattern(subscription.Topic) ? [] : Describe(subscription.Topic, subscription.Starts))
    {
        Topics = TopicName.IsPattern(subscription.Topic)
            ? [.. _cluster.Topics.Keys.Where(topic => FakeSubscription.Includes(subscription.Topic, topic)).Select(topic => new SubscribedTopic(
                topic,
                _cluster.Topics[topic].Length,
                Describe(topic, subscription.TopicStarts.FirstOrDefault(start => start.Topic == topic)?.Starts ?? [])))]
            : [],
    };

    private SubscriptionPartition[] Describe(string topic, IReadOnlyList<long> starts) =>
    [
        .. _cluster.Topics[topic]
            .Select((partition, number) => (partition, number, Start: starts.ElementAtOrDefault(number)))
            .Where(one => one.partition.LeaderId == _broker.Id)
            .Select(static one => new SubscriptionPartition(
                one.number, one.Start, one.Start, one.partition.NextOffset, 0, 0, 0, one.Start < one.partition.NextOffset ? one.Start : -1)),
    ];
}
