using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Groups;
using ClusterLog.Kafka.Transactions;
using ClusterLog.Kafka.Wire;
using Confluent.Kafka;

namespace ClusterLog.Kafka.Tests.Transactions;

public sealed class TransactionTests(KafkaCluster cluster, SingleBroker single)
{
    [Fact]
    public async Task Consumers_SeeWhatTheirIsolationLevelAllows()
    {
        var topic = await cluster.CreateTopicAsync();
        using var producer = Start(topic);
        await WriteAsync(producer, topic, "aborted");
        producer.AbortTransaction(Patience);
        await WriteAsync(producer, topic, "committed");
        producer.CommitTransaction(Patience);
        await WriteAsync(producer, topic, "open");
        using var uncommitted = cluster.Consumer("isolation.level=read_uncommitted");
        uncommitted.Assign(new TopicPartitionOffset(topic, 0, 0));

        Assert.Equal([(0, "aborted"), (2, "committed"), (4, "open")], Enumerable.Range(0, 3).Select(_ => Describe(uncommitted.Consume(Patience))).ToArray());
        Assert.Equal((2, "committed"), Describe(cluster.Read(topic, 1)[0]));
        Assert.Equal(2, Assert.Single(await cluster.ReadNativeAsync(topic)).Offset.Value);
    }

    [Fact]
    public async Task Init_FencesTheEarlierProducer_AndAbortsItsRecordsAndOffsets()
    {
        var topic = await cluster.CreateTopicAsync();
        using var consumer = cluster.Consumer();
        using var zombie = Start(topic);
        await WriteAsync(zombie, topic, "zombie");
        zombie.SendOffsetsToTransaction([new(topic, 0, 5)], consumer.ConsumerGroupMetadata, Patience);

        using var producer = Start(topic);

        Assert.True(Assert.ThrowsAny<KafkaException>(() => zombie.CommitTransaction(Patience)).Error.IsFatal);
        Assert.Equal(Offset.Unset, consumer.Committed([new(topic, 0)], Patience)[0].Offset);
        await WriteAsync(producer, topic, "new");
        producer.SendOffsetsToTransaction([new(topic, 0, 7)], consumer.ConsumerGroupMetadata, Patience);
        producer.CommitTransaction(Patience);
        Assert.Equal(7, consumer.Committed([new(topic, 0)], Patience)[0].Offset.Value);
        Assert.Equal("new", cluster.Read(topic, 1)[0].Message.Value);

        // The position passes the last marker, so that the lag reaches zero.
        consumer.Assign(new TopicPartitionOffset(topic, 0, 3));
        await UntilAsync(() => consumer.Consume(50) is null && consumer.Position(new(topic, 0)) == 4);
    }

    [Fact]
    public async Task PendingOffsets_AreUnstable_AndRequestsOutsideATransactionAreRefused()
    {
        var name = await single.CreateTopicAsync();
        using var client = single.Connect();
        InitProducerIdResponse init = null!;
        await UntilAsync(async () => (init = await client.AskAsync<InitProducerIdResponse>(new InitProducerIdRequest(name, 600_000, -1, -1))).Error == KafkaError.None);
        var commit = new TxnOffsetCommitRequest(name, name, init.ProducerId, 0, -1, "", null, [new(name, [new(0, 3, -1, null)])]);
        await UntilAsync(async () => (await client.AskAsync<TxnResponse>(new AddOffsetsToTxnRequest(name, init.ProducerId, 0, name))).Error == KafkaError.None);

        Assert.Equal(KafkaError.None, await StageAsync());
        Assert.Equal((KafkaError.UnstableOffsetCommit, -1), await FetchAsync(isStable: true));
        Assert.Equal((KafkaError.None, -1), await FetchAsync(isStable: false));
        Assert.Equal([KafkaError.None, KafkaError.None, KafkaError.InvalidTxnState], [await EndAsync(true), await EndAsync(true), await EndAsync(false)]);
        await UntilAsync(async () => await FetchAsync(isStable: true) == (KafkaError.None, 3));
        Assert.Equal(KafkaError.InvalidProducerEpoch, await StageAsync());
        var late = RawClient.Produce(name, RawClient.Batch(producer: init.ProducerId, sequence: 0)) with { TransactionalId = name };
        Assert.Equal(KafkaError.InvalidProducerEpoch,
            (await client.AskAsync<ProduceResponse>(late, 11)).Topics[0].Partitions[0].Error);

        async Task<KafkaError> StageAsync() =>
            (await client.AskAsync<TxnPartitionsResponse>(commit, 4)).Topics[0].Partitions[0].Error;

        async Task<KafkaError> EndAsync(bool commits) =>
            (await client.AskAsync<TxnResponse>(new EndTxnRequest(name, init.ProducerId, 0, commits), 4)).Error;

        async Task<(KafkaError, long)> FetchAsync(bool isStable)
        {
            var found = (await client.AskAsync<OffsetFetchResponse>(new OffsetFetchRequest(name, [new(name, [0])], [], isStable), 7)).Topics[0].Partitions[0];
            return (found.Error, found.Offset);
        }
    }

    [Fact]
    public async Task NativeMember_GetsAPartitionWithPendingOffsetsOnlyOnceTheyAreDecided()
    {
        var topic = await cluster.CreateTopicAsync(partitions: 2);
        await using var plain = cluster.Native.CreateProducer();
        await Task.WhenAll(Enumerable.Range(0, 3).Select(i => plain.ProduceAsync(new(topic) { Partition = i % 2 }, Cancelled)));
        using var earlier = cluster.Consumer($"group.id={topic}");
        using var producer = Start(topic);
        producer.BeginTransaction();
        producer.SendOffsetsToTransaction([new(topic, 0, 1)], earlier.ConsumerGroupMetadata, Patience);
        using var timeout = new CancellationTokenSource(Patience);
        await using var member = cluster.Native.JoinGroup(new() { Group = topic, Topics = [topic] });
        await using var records = member.ConsumeAsync(timeout.Token).Select(one => (one.Partition.Partition, one.Offset.Value)).GetAsyncEnumerator(timeout.Token);

        Assert.Equal((true, (1, 0)), (await records.MoveNextAsync(), records.Current));
        producer.CommitTransaction(Patience);
        Assert.Equal((true, (0, 1)), (await records.MoveNextAsync(), records.Current));
    }

    private static (long, string?) Describe(ConsumeResult<string?, string?> read) => (read.Offset, read.Message.Value);

    private static async Task WriteAsync(IProducer<string?, string?> producer, string topic, string value)
    {
        producer.BeginTransaction();
        await producer.ProduceAsync(topic, new() { Value = value }, Cancelled);
    }

    private IProducer<string?, string?> Start(string id)
    {
        var producer = cluster.Producer($"transactional.id={id}", "transaction.timeout.ms=300000");
        producer.InitTransactions(Patience);
        return producer;
    }
}
