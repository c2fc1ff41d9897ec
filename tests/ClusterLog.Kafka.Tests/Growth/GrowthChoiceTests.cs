using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Client;
using Confluent.Kafka.Admin;

namespace ClusterLog.Kafka.Tests.Growth;

/// <summary>Which ways of adding partitions keep key order, and which choose compaction across partitions.</summary>
public sealed class GrowthChoiceTests(GrowingCluster cluster) : IClassFixture<GrowingCluster>
{
    [Theory]
    [InlineData("false", false)]
    [InlineData("true", true)]
    public async Task CreatePartitions_KeepsOrderOnlyIfTheTopicOptedIn(string optIn, bool isOrdered)
    {
        var name = await cluster.CreateAsync("cleanup=compact");
        using var admin = cluster.Admin();
        ConfigEntry entry = new() { Name = "ordered.growth", Value = optIn };
        await admin.IncrementalAlterConfigsAsync(
            new() { [new() { Type = ResourceType.Topic, Name = name }] = [entry] });
        await cluster.SettleAsync();

        await admin.CreatePartitionsAsync([new() { Topic = name, IncreaseTo = 2 }]);

        var config = await ConfigOfAsync(cluster, name);
        Assert.Equal((isOrdered, CompactionScope.Auto), (config.Splits is not null, config.CompactionScope));
    }

    [Fact]
    public async Task CreatePartitions_OnABrokerThatOptedIn_KeepsOrderForMultiples()
    {
        await using var own = new OptedInBroker();
        await own.InitializeAsync();
        var (grown, resized) = (await own.CreateTopicAsync(2), await own.CreateTopicAsync(2));
        using var admin = own.Admin();

        await admin.CreatePartitionsAsync(
            [new() { Topic = grown, IncreaseTo = 4 }, new() { Topic = resized, IncreaseTo = 3 }]);

        Assert.NotNull((await ConfigOfAsync(own, grown)).Splits);
        Assert.Null((await ConfigOfAsync(own, resized)).Splits);
    }

    [Theory]
    [InlineData("compact", "auto", "Topic")]
    [InlineData("compact", "partition", "Partition")]
    [InlineData("delete", "auto", "Auto")]
    public async Task Grow_ChoosesTheScopeOnlyInACompactedTopicsFirstGrowth(string cleanup, string scope, string after)
    {
        var name = await cluster.CreateAsync($"cleanup={cleanup}", $"compaction.scope={scope}");

        await cluster.GrowAsync(name, 2);
        Assert.Equal(after, $"{(await ConfigOfAsync(cluster, name)).CompactionScope}");

        await cluster.Native.Admin.AlterTopicAsync(
            name, new Dictionary<string, string> { ["cleanup"] = "compact" }, Cancelled);
        await cluster.GrowAsync(name, 4);
        Assert.Equal(after, $"{(await ConfigOfAsync(cluster, name)).CompactionScope}");
    }

    private static async Task<TopicConfig> ConfigOfAsync(KafkaCluster brokers, string name)
    {
        await brokers.SettleAsync();
        return brokers.Hosts[0].Metadata.Snapshot.Topics[name].Config;
    }

    private sealed class OptedInBroker : KafkaCluster
    {
        public OptedInBroker() => Size = 1;

        internal override void Configure(BrokerOptions broker, ClusterLogClientOptions client)
        {
            broker.Topics.OrderedGrowth = true;
            broker.Topics.GrowthQuietTime = TimeSpan.FromMilliseconds(100);
        }
    }
}
