using ClusterLog.Kafka.Groups;
using Confluent.Kafka;

namespace ClusterLog.Kafka.Tests.Groups;

/// <summary>Each test runs its protocols concurrently, because most of the time goes to heartbeat intervals.</summary>
public sealed class ConsumerTests(KafkaCluster cluster)
{
    private static readonly string[] Strategies = ["range", "cooperative-sticky", "consumer"];

    [Fact]
    public Task Members_ShareATopic_AndBothAdminClientsSeeThem() => Task.WhenAll(Strategies.Select(async strategy =>
    {
        var (topic, group) = (await cluster.CreateTopicAsync(4), $"app:{NewName()} ü");
        await using var first = new PollingConsumer(cluster, group, topic, strategy);
        await ProduceUntilCommittedAsync(cluster, topic, group, 1);
        await using var second = new PollingConsumer(cluster, group, strategy == "consumer" ? $"^{topic[..^1]}." : topic, strategy);
        await UntilAsync(() => (first.Assignment.Count, second.Assignment.Count) == (2, 2));
        await ProduceUntilCommittedAsync(cluster, topic, group, 2);
        Assert.Equal(strategy == "range" ? 4 : 2, first.Revoked);

        using var admin = cluster.Admin();
        var type = strategy == "consumer" ? ConsumerGroupType.Consumer : ConsumerGroupType.Classic;
        var described = (await admin.DescribeConsumerGroupsAsync([group])).ConsumerGroupDescriptions.Single();
        Assert.Equal((ConsumerGroupState.Stable, type), (described.State, described.GroupType));
        Assert.Equal([2, 2], described.Members.Select(member => member.Assignment.TopicPartitions.Count));
        await UntilAsync(async () => (await admin.ListConsumerGroupsAsync(new() { MatchTypes = [type] })).Valid.Any(one => one.GroupId == group));
        Assert.DoesNotContain((await admin.ListConsumerGroupsAsync(new() { MatchStates = [ConsumerGroupState.Empty] })).Valid, one => one.GroupId == group);
        Assert.Equal([2, 2], (await cluster.Native.Admin.DescribeGroupAsync(group, Cancelled)).Members.Select(member => member.Assigned.Count));

        await first.DisposeAsync();
        await ProduceUntilCommittedAsync(cluster, topic, group, 3);
        await second.DisposeAsync();
        Assert.Equal("111122 223333", $"{string.Concat(first.Values)} {string.Concat(second.Values)}");
    }));

    [Fact]
    public async Task StaticRestartAndCoordinatorFailover_CauseNoRebalance()
    {
        await using var own = new KafkaCluster();
        await own.InitializeAsync();
        var (ready, killed) = (0, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));

        // All groups have the same coordinator.
        var names = Enumerable.Range(0, 1000).Select(i => $"g{i}").Where(name => Broker.State.Groups.CoordinatorLookup.NumberOf(name, 16) == 0);
        await Task.WhenAll(Strategies.Zip(names, async (strategy, group) =>
        {
            var topic = await own.CreateTopicAsync(4);
            await using var first = new PollingConsumer(own, group, topic, strategy, "group.instance.id=a");
            await using var other = new PollingConsumer(own, group, topic, strategy, "group.instance.id=b");
            await UntilAsync(() => (first.Assignment.Count, other.Assignment.Count) == (2, 2));
            var revoked = other.Revoked;
            await first.DisposeAsync();
            await using var successor = new PollingConsumer(own, group, topic, strategy, "group.instance.id=a");
            await ProduceUntilCommittedAsync(own, topic, group, 1);
            if (Interlocked.Increment(ref ready) == Strategies.Length)
            {
                using var client = own.Connect();
                await own.KillAsync((await client.AskAsync<FindCoordinatorResponse>(new FindCoordinatorRequest(group, 0, []), 0)).NodeId);
                killed.SetResult();
            }

            await killed.Task.WaitAsync(Patience, Cancelled);
            await ProduceUntilCommittedAsync(own, topic, group, 2);
            await UntilAsync(() => other.Values.Count + successor.Values.Count >= 8);
            Assert.Equal((revoked, 0, "1122", "1122"), (other.Revoked, successor.Revoked, string.Concat(other.Values), string.Concat(successor.Values)));
        }));
    }

    [Fact]
    public async Task Offsets_AreSharedWithNativeConsumers()
    {
        var name = await cluster.CreateTopicAsync();
        using var producer = cluster.Producer();
        await Task.WhenAll("012".Select(value => producer.ProduceAsync(name, new() { Value = $"{value}" }, Cancelled)));
        using var consumer = cluster.Consumer($"group.id={name}");
        consumer.Commit([new TopicPartitionOffset(name, 0, 2)]);
        Assert.Equal(1, (await cluster.Native.Admin.DescribeGroupAsync(name, Cancelled)).Partitions.Single().Lag);

        using var stop = new CancellationTokenSource();
        var offsets = new List<long>();
        var native = cluster.Native.ConsumeAsync(name, [name], async (record, _) => offsets.Add(record.Offset.Value), cancellationToken: stop.Token);
        await UntilAsync(() => offsets.Count > 0);
        await stop.CancelAsync();
        await native;
        Assert.Equal([2], offsets);
        Assert.Equal(3, consumer.Committed([new(name, 0)], Patience).Single().Offset.Value);
    }

    private static async Task ProduceUntilCommittedAsync(KafkaCluster brokers, string topic, string group, int round)
    {
        using var producer = brokers.Producer();
        await Task.WhenAll(Enumerable.Range(0, 4).Select(i => producer.ProduceAsync(new TopicPartition(topic, i), new() { Value = $"{round}" }, Cancelled)));
        await UntilAsync(async () => (await brokers.Native.Admin.ListGroupsAsync(Cancelled)).Any(one => one.Name == group));
        var shown = "";
        await UntilAsync(async () =>
        {
            var partitions = (await brokers.Native.Admin.DescribeGroupAsync(group, Cancelled)).Partitions;
            var state = $"Round {round}: {string.Join(", ", partitions)}";
            if (state != shown)
            {
                shown = state;
                TestContext.Current.TestOutputHelper!.WriteLine(state);
            }

            return partitions.Count(one => one.CommittedOffset?.Value == round) == 4;
        });
    }
}
