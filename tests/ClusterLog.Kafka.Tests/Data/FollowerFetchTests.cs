using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Client;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Wire;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Kafka.Tests.Data;

/// <summary>Three brokers, each in its own rack.</summary>
public sealed class RackedCluster : KafkaCluster
{
    internal override void Configure(BrokerOptions broker, ClusterLogClientOptions client) => broker.Rack = $"rack-{broker.BrokerId}";
}

public sealed class FollowerFetchTests(RackedCluster cluster) : IClassFixture<RackedCluster>
{
    [Theory]
    [InlineData("native")]
    [InlineData("group")]
    [InlineData("librdkafka")]
    public async Task Consumer_InEachRack_IsServedByThatRacksBroker(string kind)
    {
        var topic = await CreateTopicAsync();
        foreach (var broker in Enumerable.Range(1, cluster.Size))
        {
            // A follower that is not yet in sync is not used.
            await UntilAsync(async () =>
            {
                var before = FetchedBytes(broker);
                Assert.Equal(0, await ReadFirstOffsetAsync(kind, topic, $"rack-{broker}"));
                return FetchedBytes(broker) > before;
            });
        }
    }

    [Theory]
    [InlineData(null, 0, "1 record, NotLeader, NotLeader")]
    [InlineData("elsewhere", 0, "1 record, NotLeader, NotLeader")]
    [InlineData("own", 0, "1 record, 1 record, 1 record")]
    [InlineData("own", 9, "NotLeader, NotLeader, OffsetOutOfRange")]
    [InlineData("next", 0, "NotLeader, NotLeader, to next")]
    public async Task Fetch_AtEachBroker_IsServedRedirectedOrRefused(string? rack, long offset, string expected)
    {
        var topic = await CreateTopicAsync();

        await UntilAsync(async () => expected == string.Join(", ", (await Task.WhenAll(AskAsync(1), AskAsync(2), AskAsync(3))).Order(StringComparer.Ordinal)));

        async Task<string> AskAsync(int broker)
        {
            using var client = cluster.Connect(broker);
            var next = (broker % cluster.Size) + 1;
            var request = RawClient.Fetch(topic, offset) with { Rack = rack switch { "own" => $"rack-{broker}", "next" => $"rack-{next}", _ => rack } };
            var partition = Assert.Single((await client.AskAsync<FetchResponse>(request, 12)).Topics[0].Partitions);
            return partition switch
            {
                { Records.Encoded.IsEmpty: false, PreferredReadReplica: -1 } => $"{partition.HighWatermark} record",
                { Records.Encoded.IsEmpty: true } when partition.PreferredReadReplica == next => "to next",
                { Error: KafkaError.NotLeaderOrFollower } => "NotLeader",
                _ => $"{partition.Error}",
            };
        }
    }

    private long FetchedBytes(int broker) => cluster.Services[broker].Exporter!.Scrape().Split('\n')
        .Where(line => line.StartsWith("clusterlog_broker_fetch_bytes_total ", StringComparison.Ordinal))
        .Sum(line => long.Parse(line.Split(' ')[1], provider: null));

    private async Task<string> CreateTopicAsync()
    {
        await Task.WhenAll(cluster.Hosts.Select(host => host.WaitForFeatureLevelAsync(FeatureLevel.Distance, Cancelled)));
        var topic = await cluster.CreateTopicAsync();
        await using var producer = cluster.Native.CreateProducer();
        await producer.ProduceAsync(new(topic, "first"u8.ToArray()), Cancelled);
        return topic;
    }

    private async Task<long> ReadFirstOffsetAsync(string kind, string topic, string rack)
    {
        if (kind == "native")
        {
            return (await cluster.Native.ConsumeAsync(new() { Topic = topic, Rack = rack }, Cancelled).FirstAsync(Cancelled)).Offset.Value;
        }

        if (kind == "group")
        {
            await using var member = cluster.Native.JoinGroup(new() { Group = NewName(), Topics = [topic], Rack = rack });
            return (await member.ConsumeAsync(Cancelled).FirstAsync(Cancelled)).Offset.Value;
        }

        using var consumer = cluster.Consumer($"client.rack={rack}");
        consumer.Assign(new Confluent.Kafka.TopicPartitionOffset(topic, 0, 0));
        return consumer.Consume(Patience).Offset.Value;
    }
}
