using Confluent.Kafka;

namespace ClusterLog.Kafka.Tests.Groups;

/// <summary>The cases run concurrently, because most of the time goes to heartbeat intervals.</summary>
public sealed class MigrationTests(KafkaCluster cluster)
{
    private const int Partitions = 4;

    [Fact]
    [Trait("Category", "Sweep")]
    public Task RollingRestart_ToKip848AndBack_DeliversEveryRecordOnce() => Task.WhenAll(
        RollAsync("range", isStatic: false),
        RollAsync("cooperative-sticky", isStatic: false),
        RollAsync("range", isStatic: true),
        RollAsync("cooperative-sticky", isStatic: true));

    [Fact]
    public async Task ClassicAndRangeMembers_ShareAGroup_InRanges()
    {
        var (topic, group) = (await cluster.CreateTopicAsync(Partitions), NewName());
        await using var classic = new PollingConsumer(cluster, group, topic, "cooperative-sticky");
        await UntilAsync(() => classic.Assignment.Count == Partitions);
        await using var modern = new PollingConsumer(
            cluster, group, topic, "consumer", "group.remote.assignor=range", "group.instance.id=a");
        await UntilAsync(() => (Numbers(modern), Numbers(classic)) == ("01", "23"));

        using var admin = cluster.Admin();
        var described = (await admin.DescribeConsumerGroupsAsync([group])).ConsumerGroupDescriptions.Single();
        Assert.Equal((ConsumerGroupType.Consumer, "range"), (described.GroupType, described.PartitionAssignor));
        Assert.Equal([2, 2], described.Members.Select(member => member.Assignment.TopicPartitions.Count));
        var native = await cluster.Native.Admin.DescribeGroupAsync(group, Cancelled);
        Assert.Equal([2, 2], native.Members.Select(member => member.Assigned.Count));
        Assert.Equal(2, classic.Revoked);
    }

    private static string Numbers(PollingConsumer consumer) =>
        string.Concat(consumer.Assignment.Select(static one => one.Partition.Value).Order());

    private async Task RollAsync(string assignor, bool isStatic)
    {
        var (topic, group) = (await cluster.CreateTopicAsync(Partitions), NewName());
        using var producer = cluster.Producer();
        using var admin = cluster.Admin();
        List<PollingConsumer> started = [];
        PollingConsumer[] running = [Start(0, assignor), Start(1, assignor)];
        var rounds = 0;
        try
        {
            await ConsumeRoundAsync(ConsumerGroupType.Classic);
            await RestartAsync(0, "consumer", ConsumerGroupType.Consumer);
            await RestartAsync(1, "consumer", ConsumerGroupType.Consumer);
            await RestartAsync(0, assignor, ConsumerGroupType.Consumer);
            await RestartAsync(1, assignor, ConsumerGroupType.Classic);
        }
        finally
        {
            await Task.WhenAll(started.Select(static consumer => consumer.DisposeAsync().AsTask()));
        }

        var values = started.SelectMany(static consumer => consumer.Values).Order(StringComparer.Ordinal);
        Assert.Equal("11112222333344445555", string.Concat(values));

        PollingConsumer Start(int slot, string strategy)
        {
            started.Add(new(cluster, group, topic, strategy, isStatic ? [$"group.instance.id=i{slot}"] : []));
            return started[^1];
        }

        async Task RestartAsync(int slot, string strategy, ConsumerGroupType expected)
        {
            await running[slot].DisposeAsync();
            running[slot] = Start(slot, strategy);
            await ConsumeRoundAsync(expected);
        }

        async Task ConsumeRoundAsync(ConsumerGroupType expected)
        {
            await UntilAsync(() => Array.TrueForAll(running, static one => one.Assignment.Count == Partitions / 2));
            var value = $"{++rounds}";
            await Task.WhenAll(Enumerable.Range(0, Partitions).Select(
                i => producer.ProduceAsync(new TopicPartition(topic, i), new() { Value = value }, Cancelled)));
            await UntilAsync(async () => (await cluster.Native.Admin.DescribeGroupAsync(group, Cancelled)).Partitions
                .Count(one => one.CommittedOffset?.Value == rounds) == Partitions);
            var described = await admin.DescribeConsumerGroupsAsync([group]);
            Assert.Equal(expected, described.ConsumerGroupDescriptions.Single().GroupType);
        }
    }
}
