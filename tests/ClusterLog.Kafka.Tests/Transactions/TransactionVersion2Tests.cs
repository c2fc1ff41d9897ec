using System.Buffers.Binary;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Records;
using ClusterLog.Kafka.Transactions;
using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Tests.Transactions;

public sealed class TransactionVersion2Tests(SingleBroker broker) : IDisposable
{
    private readonly RawClient _client = broker.Connect();

    public void Dispose() => _client.Dispose();

    [Fact]
    public async Task DelayedRequests_DoNotJoinTheNextTransaction()
    {
        var name = await broker.CreateTopicAsync();
        var id = await InitAsync(name);
        Assert.Equal(KafkaError.None, await ProduceAsync(name, id, epoch: 0, sequence: 0));
        Assert.Equal((KafkaError.None, id, 1), await EndAsync(name, id, 0, commits: false));
        Assert.Equal(KafkaError.None, await ProduceAsync(name, id, epoch: 1, sequence: 0));

        Assert.Equal(KafkaError.InvalidProducerEpoch, await ProduceAsync(name, id, epoch: 0, sequence: 1));
        Assert.Equal((KafkaError.None, id, 1), await EndAsync(name, id, 0, commits: false));
        Assert.Equal((KafkaError.ProducerFenced, -1, -1), await EndAsync(name, id, 0, commits: true));

        Assert.Equal((KafkaError.None, id, 2), await EndAsync(name, id, 1, commits: true));
        await UntilAsync(async () => (await broker.ReadNativeAsync(name)).Length > 0);
        Assert.Equal(2, Assert.Single(await broker.ReadNativeAsync(name)).Offset.Value);
    }

    [Fact]
    public async Task Offsets_OpenTheTransaction_AndAReplacedProducerLearnsNoEpoch()
    {
        var name = await broker.CreateTopicAsync();
        var id = await InitAsync(name);
        var commit = new TxnOffsetCommitRequest(name, name, id, 0, -1, "", null, [new(name, [new(0, 3, -1, null)])]);
        Assert.Equal((KafkaError.InvalidTxnState, -1, -1), await EndAsync(name, id, 0, commits: true));

        await UntilAsync(async () => await StageAsync() == KafkaError.None);
        await InitAsync(name);

        Assert.Equal((KafkaError.ProducerFenced, -1, -1), await EndAsync(name, id, 0, commits: false));
        Assert.Equal(KafkaError.InvalidProducerEpoch, await StageAsync());

        async Task<KafkaError> StageAsync() =>
            (await _client.AskAsync<TxnPartitionsResponse>(commit)).Topics[0].Partitions[0].Error;
    }

    [Fact]
    public async Task Transactions_BackToBack_CommitAndAbortEachByItself()
    {
        var name = await broker.CreateTopicAsync();
        var id = await InitAsync(name);
        bool[] outcomes = [true, true, true, false, true, true, true];
        for (short epoch = 0; epoch < outcomes.Length; epoch++)
        {
            Assert.Equal(KafkaError.None, await ProduceAsync(name, id, epoch, sequence: 0));
            Assert.Equal((KafkaError.None, id, epoch + 1), await EndAsync(name, id, epoch, outcomes[epoch]));
        }

        // The last commit has offered a transaction, which a successor ends.
        await InitAsync(name);
        Assert.Equal(KafkaError.InvalidProducerEpoch, await ProduceAsync(name, id, epoch: 7, sequence: 0));
        Assert.Equal([0, 2, 4, 8, 10, 12], (await broker.ReadNativeAsync(name)).Select(record => record.Offset.Value));
    }

    [Fact]
    public void LastEpoch_ChangesTheProducerId_AlsoForARetry()
    {
        var table = new TransactionTable();
        var last = new ProducerEpoch(7, 32_000);
        table.Ids["a"] = new("a", last, 1_000, -1, KeepsEpoch: true, 0);

        var first = table.Apply(new(1), new(TransactionVerb.AbortAndBump, "a", last, 8));
        var retry = table.Apply(new(2), new(TransactionVerb.AbortAndBump, "a", last, 9));

        Assert.Equal(new(8, 0), first.State!.Producer);
        Assert.Equal(new(8, 0), retry.State!.Producer);
    }

    private async Task<long> InitAsync(string name)
    {
        var request = new InitProducerIdRequest(name, 600_000, -1, -1);
        var id = -1L;
        await UntilAsync(async () => (id = (await _client.AskAsync<InitProducerIdResponse>(request)).ProducerId) >= 0);
        return id;
    }

    private async Task<KafkaError> ProduceAsync(string name, long id, short epoch, int sequence)
    {
        var batch = RawClient.Batch(producer: id, sequence: sequence);
        BinaryPrimitives.WriteInt16BigEndian(batch.AsSpan(51), epoch);
        KafkaBatchHeader.Seal(batch, 1);
        var request = RawClient.Produce(name, batch) with { TransactionalId = name };
        var error = KafkaError.None;
        await UntilAsync(async () =>
        {
            error = (await _client.AskAsync<ProduceResponse>(request)).Topics[0].Partitions[0].Error;
            return error is not (KafkaError.NotEnoughReplicas or KafkaError.NotLeaderOrFollower);
        });
        return error;
    }

    private async Task<(KafkaError, long, int)> EndAsync(string name, long id, short epoch, bool commits)
    {
        var response = await _client.AskAsync<EndTxnResponse>(new EndTxnRequest(name, id, epoch, commits));
        return (response.Error, response.ProducerId, response.Epoch);
    }
}
