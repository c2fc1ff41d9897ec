using System.Text;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Groups;
using ClusterLog.Kafka.Records;
using ClusterLog.Kafka.Tests.Data;
using ClusterLog.Kafka.Wire;
using ClusterLog.Replication.Foundation.Features;
using Confluent.Kafka;

namespace ClusterLog.Kafka.Tests.Groups;

/// <summary>Positions in a topic that is deleted and created again, of clients that are not group members.</summary>
public sealed class RecreatedTopicTests(KafkaCluster cluster, SingleBroker single)
{
    [Fact]
    public async Task Epochs_OfTheNewTopic_AreHigher_AndAnOldOneEndsAtItsStart()
    {
        var topic = await single.CreateTopicAsync();
        using var client = single.Connect();
        var old = await EpochAsync(client, topic);
        await RecreateAsync(single, topic);
        await client.AskAsync<ProduceResponse>(RawClient.Produce(topic, RawClient.Batch(3)));
        await ProduceAsync(single, topic, "native", 1);

        var epoch = await EpochAsync(client, topic);
        var stale = await client.AskAsync<FetchResponse>(RawClient.Fetch(topic, offset: 2, epoch: old), 12);
        var batches = await KafkaTopics.FetchAsync(single, RawClient.Fetch(topic, epoch: epoch));
        var oldEnd = await EndOfAsync(old);

        Assert.True(epoch > old);
        Assert.Equal(KafkaError.FencedLeaderEpoch, stale.Topics[0].Partitions[0].Error);
        Assert.Equal([epoch, epoch], batches.Select(static batch => new WireBatch(batch).LeaderEpoch));
        Assert.Equal(0, oldEnd.EndOffset);
        Assert.Equal(4, (await EndOfAsync(oldEnd.LeaderEpoch)).EndOffset);
        Assert.Equal(4, (await EndOfAsync(epoch)).EndOffset);

        async Task<OffsetForLeaderEpochResponse.Partition> EndOfAsync(int asked)
        {
            var request = new OffsetForLeaderEpochRequest(-1, [new(topic, [new(0, epoch, asked)])]);
            return (await client.AskAsync<OffsetForLeaderEpochResponse>(request)).Topics[0].Partitions[0];
        }
    }

    [Fact]
    public async Task Commit_WithAnOldEpochOrBeyondTheEnd_IsRefused()
    {
        var topic = await single.CreateTopicAsync();
        await ProduceAsync(single, topic, "old", 3);
        var old = single.Read(topic, 1, from: 2)[0].LeaderEpoch;
        await RecreateAsync(single, topic);
        await ProduceAsync(single, topic, "new", 5);
        using var consumer = single.Consumer();
        var partition = new TopicPartition(topic, 0);

        AssertRefused(new(partition, 3, old));
        AssertRefused(new(partition, 6));
        Assert.Equal(Offset.Unset, consumer.Committed([partition], Patience)[0].Offset);
        AssertStored(new(partition, 0, old));
        AssertStored(new(partition, 5));
        AssertStored(new(partition, 4, leaderEpoch: 0));
        AssertStored(new(partition, 1, single.Read(topic, 1)[0].LeaderEpoch));

        void AssertRefused(TopicPartitionOffset offset)
        {
            // This waits for the coordinator.
            consumer.Committed([partition], Patience);
            var refusal = Assert.ThrowsAny<KafkaException>(() => consumer.Commit([offset]));
            Assert.Equal(ErrorCode.FencedLeaderEpoch, refusal.Error.Code);
        }

        void AssertStored(TopicPartitionOffset offset)
        {
            consumer.Commit([offset]);
            var stored = consumer.Committed([partition], Patience)[0];
            Assert.Equal(offset.Offset, stored.Offset);
            Assert.NotEqual(old, stored.LeaderEpoch);
        }
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [InlineData(false, false)]
    public async Task Commit_WithoutAMemberIdAfterARemoval_IsRefusedForANewerTopic(bool isRecreated, bool reconnects)
    {
        var topic = await single.CreateTopicAsync();
        using var joining = single.Connect();
        using var other = single.Connect();
        await RawShareGroup.FindCoordinatorAsync(other, topic);
        var join = new JoinGroupRequest(topic, 60_000, 60_000, "", null, "consumer", [new("range", [])], null);
        JoinGroupResponse joined = null!;
        await UntilAsync(
            async () => (joined = await joining.AskAsync<JoinGroupResponse>(join, 3)).Error == KafkaError.None);
        await other.AskAsync<LeaveGroupResponse>(new LeaveGroupRequest(topic, joined.MemberId, []), 2);
        await (isRecreated ? RecreateAsync(single, topic) : Task.CompletedTask);
        await ProduceAsync(single, topic, "new", 5);
        var client = reconnects ? other : joining;

        var heartbeat = new HeartbeatRequest(topic, joined.Generation, joined.MemberId, null);
        Assert.Equal(KafkaError.UnknownMemberId, (await client.AskAsync<HeartbeatResponse>(heartbeat)).Error);
        var expected = isRecreated ? KafkaError.UnknownMemberId : KafkaError.None;
        Assert.Equal(expected, await CommitAsync(client));
        using var nextConnection = single.Connect();
        Assert.Equal(expected, await CommitAsync(nextConnection));
        using var adminTool = single.Connect();
        adminTool.ClientId = "admin";
        Assert.Equal(KafkaError.None, await CommitAsync(adminTool));
        await client.AskAsync<OffsetFetchResponse>(new OffsetFetchRequest(topic, null, [], false), 7);
        Assert.Equal(KafkaError.None, await CommitAsync(client));
        Assert.Equal(KafkaError.None, await CommitAsync(nextConnection));

        async Task<KafkaError> CommitAsync(RawClient over)
        {
            var commit = new OffsetCommitRequest(topic, -1, "", null, -1, [new(topic, [new(0, 3, -1, -1, "")])]);
            return (await over.AskAsync<OffsetCommitResponse>(commit)).Topics[0].Partitions[0].Error;
        }
    }

    [Fact]
    public async Task IdempotentProducer_ThatContinuesItsSequence_IsStoredFromItsOldestBatch()
    {
        var topic = await single.CreateTopicAsync();
        await RecreateAsync(single, topic);
        await ProduceAsync(single, topic, "new", 1);
        using var client = single.Connect();

        Assert.Equal(KafkaError.NotLeaderOrFollower, await SendAsync(sequence: 7));
        Assert.Equal(KafkaError.NotLeaderOrFollower, await SendAsync(sequence: 8));
        Assert.Equal(KafkaError.None, await SendAsync(sequence: 7));
        Assert.Equal(KafkaError.None, await SendAsync(sequence: 8));

        // It was never stored here, so it must not pass as a duplicate. A gap is reported at the second attempt.
        Assert.Equal(KafkaError.NotEnoughReplicas, await SendAsync(sequence: 6));
        Assert.Equal(KafkaError.OutOfOrderSequenceNumber, await SendAsync(sequence: 6));

        async Task<KafkaError> SendAsync(int sequence)
        {
            var request = RawClient.Produce(topic, RawClient.Batch(producer: 42, sequence: sequence));
            return (await client.AskAsync<ProduceResponse>(request)).Topics[0].Partitions[0].Error;
        }
    }

    [Fact]
    public async Task Transaction_WithAnOldPosition_MustAbort()
    {
        var topic = await cluster.CreateTopicAsync();
        await ProduceAsync(cluster, topic, "old", 1);
        var old = cluster.Read(topic, 1)[0].LeaderEpoch;
        await RecreateAsync(cluster, topic);
        await ProduceAsync(cluster, topic, "new", 2);
        using var consumer = cluster.Consumer();
        using var producer = cluster.Producer($"transactional.id={topic}", "message.timeout.ms=60000");
        producer.InitTransactions(Patience);
        producer.BeginTransaction();
        TopicPartitionOffset[] offsets = [new(new TopicPartition(topic, 0), 1, old)];

        Assert.Throws<KafkaTxnRequiresAbortException>(
            () => producer.SendOffsetsToTransaction(offsets, consumer.ConsumerGroupMetadata, Patience));

        producer.AbortTransaction(Patience);
        Assert.Equal(Offset.Unset, consumer.Committed([new(topic, 0)], Patience)[0].Offset);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task AssignedConsumer_ThatKeepsRunning_ReadsTheNewTopicFromItsStart(bool hasReadRecords)
    {
        var topic = await cluster.CreateTopicAsync();
        await ProduceAsync(cluster, topic, "old", 3);
        using var consumer = cluster.Consumer("enable.partition.eof=true", "fetch.wait.max.ms=50",
            "topic.metadata.refresh.interval.ms=200", "auto.offset.reset=latest");
        consumer.Assign(new TopicPartitionOffset(topic, 0, hasReadRecords ? Offset.Beginning : Offset.End));
        await UntilAsync(() => consumer.Consume(50) is { IsPartitionEOF: true });

        await RecreateAsync(cluster, topic);
        await ProduceAsync(cluster, topic, "new", 5);

        ConsumeResult<string?, string?>? first = null;
        await UntilAsync(() => (first = Poll(consumer)) is { IsPartitionEOF: false });
        Assert.Equal((0, "new"), (first!.Offset.Value, first.Message.Value));
    }

    private static ConsumeResult<string?, string?>? Poll(IConsumer<string?, string?> consumer)
    {
        try
        {
            return consumer.Consume(50);
        }
        catch (ConsumeException exception) when (!exception.Error.IsFatal)
        {
            // The client may have seen the topic missing.
            return null;
        }
    }

    private static async Task<int> EpochAsync(RawClient client, string topic)
    {
        var request = new MetadataRequest([new(Guid.Empty, topic)], false, false, false);
        return (await client.AskAsync<MetadataResponse>(request)).Topics[0].Partitions[0].LeaderEpoch;
    }

    private static async Task RecreateAsync(KafkaCluster brokers, string topic)
    {
        await brokers.Hosts[0].WaitForFeatureLevelAsync(FeatureLevel.TopicEpochs, Cancelled);
        await brokers.Native.Admin.DeleteTopicAsync(topic, cancellationToken: Cancelled);
        await brokers.Native.Admin.CreateTopicAsync(topic, 1, cancellationToken: Cancelled);
        await brokers.SettleAsync();
    }

    private static async Task ProduceAsync(KafkaCluster brokers, string topic, string value, int count)
    {
        await using var producer = brokers.Native.CreateProducer();
        for (var i = 0; i < count; i++)
        {
            await producer.ProduceAsync(new(topic) { Value = Encoding.UTF8.GetBytes(value) }, Cancelled);
        }
    }
}
