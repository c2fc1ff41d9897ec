using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Groups;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using Confluent.Kafka.Admin;
using ConfigEntry = Confluent.Kafka.Admin.ConfigEntry;

namespace ClusterLog.Kafka.Tests.Groups;

/// <summary>On three brokers, so that the coordinator asks other brokers for offsets.</summary>
public sealed class GroupConfigTests(KafkaCluster cluster)
{
    private const int Partitions = 3;

    [Fact]
    public async Task Settings_SetBeforeTheGroupExists_AreReportedAndApplied()
    {
        var topic = await cluster.CreateTopicAsync();
        using var group = await RawShareGroup.OpenAsync(cluster);
        using var admin = cluster.Admin();
        var resource = new ConfigResource { Type = ResourceType.Group, Name = group.Name };

        await SetAsync(("share.record.lock.duration.ms", "3000"), ("share.heartbeat.interval.ms", "700"));
        await group.UntilAssignedAsync(1, topic);
        await cluster.Native.Admin.AlterSubscriptionAsync(
            group.Name, new Dictionary<string, string> { [SubscriptionSetting.InFlightMax] = "7" }, Cancelled);
        await cluster.SettleAsync();
        await SetAsync(("share.delivery.count.limit", "9"));
        await cluster.SettleAsync();

        var settings = cluster.Hosts[0].Metadata.Snapshot.Subscriptions[group.Name].Settings;
        Assert.Equal((3_000, 9, 7), (settings.LeaseMs, settings.FailuresMax, settings.InFlightMax));
        Assert.Equal(700, (await group.BeatAsync()).IntervalMs);
        var entries = (await admin.DescribeConfigsAsync([resource])).Single().Entries;
        Assert.Equal(GroupSetting.All.Count, entries.Keys.Count(name => name != "paused"));
        Assert.Equal(
            ["share.delivery.count.limit=9", "share.heartbeat.interval.ms=700", "share.record.lock.duration.ms=3000"],
            entries.Values.Where(one => !one.IsDefault).Select(one => $"{one.Name}={one.Value}").Order());

        Task SetAsync(params (string Name, string Value)[] values) => admin.IncrementalAlterConfigsAsync(new()
        {
            [resource] = [.. values.Select(one =>
                new ConfigEntry { Name = one.Name, Value = one.Value, IncrementalOperation = AlterConfigOpType.Set })],
        });
    }

    [Fact]
    public async Task Replacement_ResetsTheRest_AndInvalidValuesChangeNothing()
    {
        var topic = await cluster.CreateTopicAsync();
        using var group = await RawShareGroup.OpenAsync(cluster);
        await group.UntilAssignedAsync(1, topic);
        Assert.Equal(KafkaError.None, await ReplaceAsync(group, "share.record.lock.duration.ms", "2000"));

        Assert.Equal(KafkaError.InvalidConfig, await ReplaceAsync(group, "share.heartbeat.interval.ms", "45000"));
        Assert.Equal(KafkaError.InvalidConfig, await ReplaceAsync(group, "share.lock", "1"));
        Assert.Equal(KafkaError.None, await ReplaceAsync(group, "share.delivery.count.limit", "2", validates: true));
        Assert.Equal((2_000, 5), await ReadAsync());
        Assert.Equal(KafkaError.None, await ReplaceAsync(group, "share.delivery.count.limit", "2"));
        Assert.Equal((30_000, 2), await ReadAsync());

        async Task<(long, int)> ReadAsync()
        {
            await cluster.SettleAsync();
            var settings = cluster.Hosts[0].Metadata.Snapshot.Subscriptions[group.Name].Settings;
            return (settings.LeaseMs, settings.FailuresMax);
        }
    }

    [Fact]
    public async Task ConsumerGroup_FollowsItsHeartbeatInterval()
    {
        using var group = await RawShareGroup.OpenAsync(cluster);
        Assert.Equal(KafkaError.None, await ReplaceAsync(group, "consumer.heartbeat.interval.ms", "2500"));
        var join = new ConsumerGroupHeartbeatRequest(group.Name, "a", 0, null, null, 60_000, ["t"], null, null, []);

        Assert.Equal(2_500, (await group.Client.AskAsync<ConsumerGroupHeartbeatResponse>(join)).IntervalMs);
    }

    [Fact]
    public async Task OffsetReset_DecidesWhereEveryPartitionStarts()
    {
        var topic = await cluster.CreateTopicAsync(Partitions);
        using var producer = cluster.Producer();
        var now = TimeProvider.System.GetUtcNow();
        foreach (var time in new[] { now.AddDays(-3), now })
        {
            await Task.WhenAll(Enumerable.Range(0, Partitions).Select(partition => producer.ProduceAsync(
                new Confluent.Kafka.TopicPartition(topic, partition), new() { Timestamp = new(time) }, Cancelled)));
        }

        foreach (var (reset, start) in new[] { ("earliest", 0L), ("by_duration:P1D", 1), ("latest", 2) })
        {
            using var group = await RawShareGroup.OpenAsync(cluster);
            Assert.Equal(KafkaError.None, await ReplaceAsync(group, "share.auto.offset.reset", reset));
            await group.UntilAssignedAsync(Partitions, topic);

            Assert.Equal(Enumerable.Repeat((start, 2 - start), Partitions), await group.OffsetsAsync());
        }
    }

    private static async Task<KafkaError> ReplaceAsync(
        RawShareGroup group, string name, string value, bool validates = false)
    {
        var request = new AlterConfigsRequest(
            [new(ConfigResourceType.Group, group.Name, [new(name, value)])], validates);
        return (await group.Client.AskAsync<AlterConfigsResponse>(request)).Resources[0].Error;
    }
}
