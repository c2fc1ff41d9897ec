using ClusterLog.Kafka.Groups;
using ClusterLog.Kafka.Transactions;
using ClusterLog.Kafka.Wire;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Links.KafkaSources;

/// <summary>Finds the producers that have just written to a Kafka source. It tracks only idempotent ones.</summary>
internal static class RecentProducers
{
    private const long RecentMs = 60_000;

    public static async Task<IReadOnlyList<SourceClient>> ReadAsync(
        BrokerDirectory brokers,
        SourceRoutes routes,
        ICollection<LinkFinding> findings,
        CancellationToken cancellationToken)
    {
        const string Unseen = "The source does not show idle producers, producers without idempotence, or consumers "
            + "outside a group.";
        findings.Add(new(FindingSeverity.Info, "client", "", Unseen));
        var sinceMs = brokers.Connector.Context.Services.Clock.EarliestMs - RecentMs;
        var byLeader =
            from topic in routes.Topics
            from leader in topic.Value.Leaders.Index()
            group (Topic: topic.Key, Partition: leader.Index) by leader.Item;
        List<SourceClient> clients = [];
        var isComplete = true;
        foreach (var led in byLeader)
        {
            var channel = led.Key < 0 ? null : brokers.ChannelOf(led.Key);
            if (channel is null || await channel.VersionOfAsync<DescribeProducersRequest>(cancellationToken) < 0)
            {
                isComplete = false;
                continue;
            }

            var topics = led.GroupBy(static one => one.Topic, static one => one.Partition)
                .Select(static topic => new NamedPartitions(topic.Key, [.. topic]));
            var response = await channel.AskAsync<DescribeProducersResponse>(
                new DescribeProducersRequest([.. topics]), static one => one.ThrottleMs, cancellationToken);
            foreach (var topic in response.Topics)
            {
                isComplete &= topic.Partitions.All(static partition => partition.Error == KafkaError.None);
                clients.AddRange(
                    from partition in topic.Partitions
                    from producer in partition.Producers
                    where producer.LastTimestamp >= sinceMs
                    select new SourceClient(topic.Name, $"producer {producer.Id}, which wrote in the last minute"));
            }
        }

        if (!isComplete)
        {
            findings.Add(new(FindingSeverity.Info, "client", "", "Some partitions do not list their producers."));
        }

        return clients;
    }
}
