using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Client;
using ClusterLog.Kafka.Admin;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Kafka.Tests.Admin;

/// <summary>Readiness, the ISR, status and placement agree about a broker that loses its disk.</summary>
public sealed class ReplicaHealthTests
{
    private const int Records = 12;

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Broker_LosesItsDisk_IsAvoidedWhileDownAndReadyOnlyWhenItCanStandInForTheNext()
    {
        await using var cluster = new SlowRefillCluster();
        await cluster.InitializeAsync();
        var topic = await cluster.CreateTopicAsync();
        await using var producer = cluster.Native.CreateProducer();
        for (var i = 0; i < Records; i++)
        {
            await producer.ProduceAsync(new ProducerRecord(topic, new byte[256 << 10]), Cancelled);
        }

        await cluster.KillAsync(3);
        await UntilAsync(async () => await DescribeAsync(cluster, 1, topic) == "in sync 1,2; offline 3");
        await UntilAsync(() => !cluster.Hosts[1].IsConnectedTo(3));
        var single = await cluster.Native.Admin.CreateTopicAsync(
            NewName(), 6, replicas: 1, cancellationToken: Cancelled);
        Assert.DoesNotContain(single.Partitions, partition => partition.Replicas.Contains(new(3)));

        Directory.Delete(cluster.Services[3].Options.DataDirectory, recursive: true);
        await cluster.StartAsync(3);
        await UntilAsync(() => cluster.Hosts[2].Health.IsReady);
        var group = cluster.Hosts[2].Metadata.Snapshot.Topics[topic].Partitions[0].Group;
        Assert.Equal((true, Records), await cluster.Services[3].Shards.AskAsync(group, shard =>
        {
            var replica = shard.Find(group)!;
            return (replica.Configuration.IsVoter(replica.Identity), (int)((IRaftLog)replica.Log).NextOffset);
        }));
        await UntilAsync(async () => await DescribeAsync(cluster, 1, topic) == "in sync 1,2,3; offline ");

        // Broker 2 stays connected, so only its report can tell the others.
        await cluster.Services[2].Shards.AskAsync(group, shard =>
        {
            shard.Find(group)!.Fail(new IOException("The test stops this replica."));
            return true;
        });
        await producer.ProduceAsync(new ProducerRecord(topic, new byte[1]), Cancelled);
        await UntilAsync(async () => await DescribeAsync(cluster, 1, topic) == "in sync 1,3; offline 2");
        await UntilAsync(async () => await DescribeAsync(cluster, 3, topic) == "in sync 1,3; offline 2");
        var status = await cluster.Native.Admin.GetClusterStatusAsync(Cancelled);
        Assert.True(status.Groups.Single(one => one.Topic == topic).IsUnderReplicated);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Leader_LosesItsMajority_IsReportedByNoBroker_UntilItHasOneAgain()
    {
        await using var cluster = new KafkaCluster();
        await cluster.InitializeAsync();
        using var client = cluster.Connect();
        var topic = NewName();
        await client.AskAsync<CreateTopicsResponse>(
            new CreateTopicsRequest([new(topic, -1, -1, [new(0, [2, 3])], [])], 60_000, false));
        await cluster.SettleAsync();
        await UntilAsync(async () => await LeaderAsync() == 2);

        await cluster.KillAsync(3);

        await UntilAsync(async () => await DescribeAsync(cluster, 1, topic) == "in sync ; offline 3");
        await UntilAsync(async () => await DescribeAsync(cluster, 2, topic) == "in sync ; offline 3");
        Assert.Equal(-1, await LeaderAsync());
        await UntilAsync(async () =>
            (await cluster.Native.Admin.ListTopicsAsync(Cancelled)).Single().LeaderlessPartitions == 1);

        await cluster.StartAsync(3);
        await UntilAsync(async () => await DescribeAsync(cluster, 1, topic) == "in sync 2,3; offline ");

        async Task<int> LeaderAsync()
        {
            var request = new MetadataRequest([new(Guid.Empty, topic)], false, false, false);
            return (await client.AskAsync<MetadataResponse>(request)).Topics[0].Partitions[0].Leader;
        }
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Metadata_ListsADisconnectedBroker_OnlyIfItRunsBeyondABrokenPath()
    {
        await using var cluster = new SlowRefillCluster();
        await cluster.InitializeAsync();
        await cluster.KillAsync(3);
        await UntilAsync(async () => await ListBrokersAsync() == "1,2");

        cluster.Services[1].IsBeyondCut = broker => broker == 3;

        Assert.Equal("1,2,3", await ListBrokersAsync());

        async Task<string> ListBrokersAsync()
        {
            using var client = cluster.Connect(1);
            var response = await client.AskAsync<MetadataResponse>(new MetadataRequest([], false, false, false));
            return string.Join(',', response.Brokers.Select(broker => broker.Id));
        }
    }

    private static async Task<string> DescribeAsync(KafkaCluster cluster, int broker, string topic)
    {
        using var client = cluster.Connect(broker);
        var request = new MetadataRequest([new(Guid.Empty, topic)], false, false, false);
        var partition = (await client.AskAsync<MetadataResponse>(request)).Topics[0].Partitions[0];
        return $"in sync {string.Join(',', partition.InSync.Order())}; offline {string.Join(',', partition.Offline)}";
    }

    private sealed class SlowRefillCluster : KafkaCluster
    {
        internal override void Configure(BrokerOptions broker, ClusterLogClientOptions client)
        {
            // Only reads from disk are throttled.
            broker.Storage.TailBytesMax = 0;
            broker.Storage.SegmentFlushBytes = 128 << 10;
            broker.Replication.CatchUpBytesPerSecondMax = 1 << 20;
        }
    }
}
