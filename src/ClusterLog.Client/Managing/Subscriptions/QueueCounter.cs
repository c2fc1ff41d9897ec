using ClusterLog.Client.Metadata;
using ClusterLog.Client.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Managing;

/// <summary>Counts or purges the records of a subscription at the leaders of all its partitions.</summary>
internal sealed class QueueCounter(ClusterAccess access)
{
    public async Task<QueueDepth> CountAsync(string name, CancellationToken cancellationToken) =>
        (await AskLeadersAsync(name, purges: false, cancellationToken).ConfigureAwait(false)).Aggregate(
            new QueueDepth(0, 0, 0, 0, 0),
            static (sum, one) => new(
                sum.Ready + one.Ready,
                sum.Delayed + one.Delayed,
                sum.Retrying + one.Retrying,
                sum.InFlight + one.InFlight,
                one.Consumers)
            {
                Uninspected = sum.Uninspected + one.Uninspected,
                Parked = sum.Parked + one.Parked,
            });

    public async Task<long> PurgeAsync(string name, CancellationToken cancellationToken) =>
        (await AskLeadersAsync(name, purges: true, cancellationToken).ConfigureAwait(false))
            .Sum(static one => one.Purged);

    private async Task<CountQueueResponse[]> AskLeadersAsync(
        string name, bool purges, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var subscription = await new SubscriptionLookup(access).FindAsync(name, cancellationToken)
            .ConfigureAwait(false);
        var topics = await SubscribedTopics.FindAsync(access, subscription.Topic, name, cancellationToken)
            .ConfigureAwait(false);
        if (purges)
        {
            await StepPreview.RequireReadAsync(access, topics.Select(static topic => topic.Name), cancellationToken)
                .ConfigureAwait(false);
        }

        return await Task.WhenAll(
            from topic in topics
            from partition in Enumerable.Range(0, topic.Partitions.Count)
            select access.AskLeaderAsync<CountQueueRequest, CountQueueResponse>(
                new TopicPartition(topic.Name, partition),
                new(name, topic.Name, partition, purges, access.BrokerTimeoutMs),
                cancellationToken))
            .ConfigureAwait(false);
    }
}
