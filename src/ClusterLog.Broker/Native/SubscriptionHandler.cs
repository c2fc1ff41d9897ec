using System.Collections.Immutable;
using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Native;

/// <summary>
/// Creates, alters and deletes subscriptions, for which any broker does: the metadata service finds the controller. Describes them as
/// far as they are led here.
/// </summary>
internal sealed class SubscriptionHandler(ClientServices services)
{
    private readonly SubscriptionReader _reader = new(
        services.Shards,
        new LagReader(services.Shards, services.ColdFetches, () => services.Metadata.Snapshot),
        () => services.Metadata.Snapshot);

    public async Task CreateAsync(ClientRequest request, CreateSubscriptionRequest body)
    {
        var settings = SubscriptionSettingsText.Parse(body.Name, body.Settings);
        if (body.TopicStarts.FirstOrDefault(start => services.Metadata.Snapshot.HasOtherTopic(start.Topic, start.TopicId)) is { } stale)
        {
            throw new BrokerException(
                ErrorCode.TopicIdMismatch, $"The start offsets belong to another topic named '{stale.Topic}', with id {stale.TopicId}.");
        }

        var topicId = body.TopicStarts.FirstOrDefault(start => start.Topic == body.Topic)?.TopicId ?? Guid.Empty;
        await (TopicName.IsPattern(body.Topic)
            ? services.MetadataService.CreatePatternSubscriptionAsync(
                body.Name, body.Topic, ReadStarts(body), settings, Timeout(body.TimeoutMs), request.Connection.Closed)
            : services.MetadataService.CreateSubscriptionAsync(
                body.Name, body.Topic, [.. body.Starts], settings, Timeout(body.TimeoutMs), request.Connection.Closed, topicId));
        request.Succeed(new CreateSubscriptionResponse());
    }

    public async Task AlterAsync(ClientRequest request, AlterSubscriptionRequest body)
    {
        var settings = await services.MetadataService.AlterSubscriptionAsync(
            body.Name,
            SubscriptionSettingsText.ParseChange(body.Name, body.Settings),
            Timeout(body.TimeoutMs),
            request.Connection.Closed);
        request.Succeed(new AlterSubscriptionResponse(SubscriptionSettingsText.Format(settings)));
    }

    public async Task DeleteAsync(ClientRequest request, DeleteSubscriptionRequest body)
    {
        await services.MetadataService.DeleteSubscriptionAsync(body.Name, Timeout(body.TimeoutMs), request.Connection.Closed);
        request.Succeed(new DeleteSubscriptionResponse());
    }

    public async Task DescribeAsync(ClientRequest request, DescribeSubscriptionsRequest body)
    {
        if (SubscribedPartition.RefuseUntilCaughtUp(services) is { } refusal)
        {
            throw refusal;
        }

        var known = services.Metadata.Snapshot.Subscriptions;
        SubscriptionInfo[] asked = body.Names.Count == 0
            ? [.. known.Values]
            : [.. body.Names.Distinct().Order(StringComparer.Ordinal).Select(name => known.GetValueOrDefault(name)).OfType<SubscriptionInfo>()];
        var partitions = await _reader.ReadAsync(asked);
        request.Succeed(new DescribeSubscriptionsResponse([.. asked.Zip(partitions, static (subscription, topics) => new ListedSubscription(
            subscription.Name,
            subscription.Topic,
            SubscriptionSettingsText.Format(subscription.Settings),
            subscription.Patterns is null ? [.. topics.SelectMany(static topic => topic.Partitions)] : [])
        {
            Topics = subscription.Patterns is null ? [] : topics,
        })]));
    }

    private static ImmutableSortedDictionary<string, ImmutableArray<long>> ReadStarts(CreateSubscriptionRequest body)
    {
        var starts = SubscriptionInfo.NoStarts.ToBuilder();
        foreach (var topic in body.TopicStarts)
        {
            // Of one that comes twice the last counts.
            starts[topic.Topic] = [.. topic.Starts];
        }

        return starts.ToImmutable();
    }

    private TimeSpan Timeout(int milliseconds) => milliseconds <= 0
        ? services.Options.Topics.CreateTimeout
        : TimeSpan.FromMilliseconds(milliseconds);
}
