using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Transactions;
using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Tests.Transactions;

/// <summary>The request sequences of kafka-transactions and of Flink's exactly-once sink.</summary>
public sealed class TransactionAdminTests(SingleBroker cluster) : IDisposable
{
    private const int OneHourMs = 3_600_000;

    private readonly RawClient _client = cluster.Connect();

    public void Dispose() => _client.Dispose();

    [Fact]
    public async Task Commit_FromANewConnection_SucceedsRepeatedly_UntilTheIdIsInitializedAgain()
    {
        var topic = await cluster.CreateTopicAsync();
        var (_, _, id, epoch) = await OpenAsync(topic, topic);
        using var recovered = cluster.Connect();
        var commit = new EndTxnRequest(topic, id, epoch, true);

        Assert.Equal(KafkaError.None, (await recovered.AskAsync<EndTxnResponse>(commit)).Error);
        Assert.Equal(KafkaError.None, (await recovered.AskAsync<EndTxnResponse>(commit)).Error);
        Assert.Equal(2, (await cluster.ReadNativeAsync(topic)).Length);
        await UntilAsync(async () => (await DescribeAsync(topic)).State == "CompleteCommit");
        await InitAsync(topic);
        Assert.Equal(KafkaError.ProducerFenced, (await recovered.AskAsync<EndTxnResponse>(commit)).Error);
    }

    [Fact]
    public async Task Init_AsAProbe_AbortsAnOpenTransaction_AndReturnsEpochZeroOnlyForANewId()
    {
        var topic = await cluster.CreateTopicAsync();
        var opened = await OpenAsync(topic, topic);

        var (used, unused) = (await InitAsync(topic), await InitAsync(topic + "-next"));

        Assert.Equal((0, 1, 0), (opened.Epoch, used.Epoch, unused.Epoch));
        Assert.Equal(-1, Assert.Single((await ProducersAsync(topic, 0)).Producers).TransactionStartOffset);
        await UntilAsync(async () => (await DescribeAsync(topic)).State == "Empty");
        Assert.Empty(await cluster.ReadNativeAsync(topic));
        var tooLong = new InitProducerIdRequest(topic, OneHourMs + 1, -1, -1);
        var refused = await _client.AskAsync<InitProducerIdResponse>(tooLong);
        Assert.Equal((KafkaError.InvalidTransactionTimeout, -1), (refused.Error, refused.ProducerId));
    }

    [Fact]
    public async Task OpenTransaction_IsFoundFromItsPartition_AndByEachFilter()
    {
        var (topic, start) = (await cluster.CreateTopicAsync(), cluster.Services[1].Clock.LatestMs);
        await _client.AskAsync<ProduceResponse>(RawClient.Produce(topic, RawClient.Batch(3)));
        var (open, idle) = (topic + "-open", topic + "-idle");
        var id = (await OpenAsync(open, topic)).ProducerId;
        await InitAsync(idle);

        var producer = Assert.Single((await ProducersAsync(topic, 0)).Producers);
        var described = await DescribeAsync(open);

        Assert.Equal(new(id, 0, 1, 1001, -1, 3), producer);
        Assert.Equal(("Ongoing", OneHourMs, id), (described.State, described.TimeoutMs, described.ProducerId));
        Assert.InRange(described.StartTimeMs, start, cluster.Services[1].Clock.LatestMs);
        Assert.Equal((topic, 0), (Assert.Single(described.Topics).Name, Assert.Single(described.Topics[0].Partitions)));
        Assert.Equal([open], await ListAsync(new(["Ongoing"], [id], -1, null), version: 0));
        Assert.Equal([idle, open], await ListAsync(new([], [], -1, topic + "-.*")));
        Assert.Equal([idle], await ListAsync(new(["Empty"], [], -1, topic + "-.*")));
        Assert.Empty(await ListAsync(new([], [], -1, topic)));
        Assert.Empty(await ListAsync(new([], [id], OneHourMs, null)));
        await UntilAsync(async () => await ListAsync(new([], [], 0, topic + "-.*")) is [var one] && one == open);
    }

    [Fact]
    public async Task Requests_AboutWhatDoesNotExist_GetKafkasErrors()
    {
        var topic = await cluster.CreateTopicAsync();
        await InitAsync(topic);

        var states = await _client.AskAsync<ListTransactionsResponse>(new ListTransactionsRequest(["x"], [], -1, ""));
        var pattern = await _client.AskAsync<ListTransactionsResponse>(new ListTransactionsRequest([], [], -1, "("));

        Assert.Equal(("x", 0), (Assert.Single(states.UnknownStates), states.Transactions.Length));
        Assert.Equal(KafkaError.InvalidRegularExpression, pattern.Error);
        Assert.Equal(KafkaError.TransactionalIdNotFound, (await DescribeAsync(NewName())).Error);
        Assert.Equal(KafkaError.UnknownTopicOrPartition, (await ProducersAsync(topic, 1)).Error);
        Assert.Equal(KafkaError.UnknownTopicOrPartition, (await ProducersAsync(NewName(), 0)).Error);
    }

    [Fact]
    public async Task WriteTxnMarkers_IsRefused_AndLeavesTheTransactionAndTheConnectionOpen()
    {
        var topic = await cluster.CreateTopicAsync();
        var (_, _, id, epoch) = await OpenAsync(topic, topic);

        var response = await _client.AskAsync<WriteTxnMarkersResponse>(
            new WriteTxnMarkersRequest([new(id, epoch, false, [new(topic, [0])], 0, 0)]));

        Assert.Equal(KafkaError.InvalidRequest, response.Markers[0].Topics[0].Partitions[0].Error);
        Assert.Equal(0, Assert.Single((await ProducersAsync(topic, 0)).Producers).TransactionStartOffset);
    }

    [Fact]
    public async Task ListProducers_BeyondItsLimit_KeepsTheNewestAndEveryOpenTransaction()
    {
        var topic = await cluster.CreateTopicAsync();
        var ids = new List<long> { (await OpenAsync(topic, topic)).ProducerId };
        for (var i = 0; i < 2; i++)
        {
            ids.Add((await InitAsync(null)).ProducerId);
            var batch = RawClient.Batch(producer: ids[^1], sequence: 0);
            await _client.AskAsync<ProduceResponse>(RawClient.Produce(topic, batch));
        }

        // The limit is shared by the partitions that a request names.
        var response = await _client.AskAsync<DescribeProducersResponse>(
            new DescribeProducersRequest([new(topic, new int[5000])]));

        Assert.Equal([ids[0], ids[2]], response.Topics[0].Partitions[0].Producers.Select(static one => one.Id));
    }

    private async Task<InitProducerIdResponse> InitAsync(string? id)
    {
        InitProducerIdResponse response = null!;
        var request = new InitProducerIdRequest(id, OneHourMs, -1, -1);
        await UntilAsync(async () =>
            (response = await _client.AskAsync<InitProducerIdResponse>(request)).Error == KafkaError.None);
        return response;
    }

    private async Task<InitProducerIdResponse> OpenAsync(string id, string topic)
    {
        var producer = await InitAsync(id);
        var add = new AddPartitionsToTxnRequest(id, producer.ProducerId, producer.Epoch, [new(topic, [0])]);
        await UntilAsync(async () =>
            (await _client.AskAsync<TxnPartitionsResponse>(add)).Topics[0].Partitions[0].Error == KafkaError.None);
        var produce = RawClient.Produce(topic, RawClient.Batch(2, producer: producer.ProducerId, sequence: 0));
        var response = await _client.AskAsync<ProduceResponse>(produce with { TransactionalId = id });
        Assert.Equal(KafkaError.None, response.Topics[0].Partitions[0].Error);
        return producer;
    }

    private async Task<DescribeProducersResponse.Partition> ProducersAsync(string topic, int partition) =>
        (await _client.AskAsync<DescribeProducersResponse>(new DescribeProducersRequest([new(topic, [partition])])))
        .Topics[0].Partitions[0];

    private async Task<DescribeTransactionsResponse.Transaction> DescribeAsync(string id)
    {
        DescribeTransactionsResponse response = null!;
        var request = new DescribeTransactionsRequest([id]);
        await UntilAsync(async () => (response = await _client.AskAsync<DescribeTransactionsResponse>(request))
            .Transactions[0].Error != KafkaError.NotCoordinator);
        return response.Transactions[0];
    }

    private async Task<string[]> ListAsync(ListTransactionsRequest request, short? version = null)
    {
        ListTransactionsResponse response = null!;
        await UntilAsync(async () =>
            (response = await _client.AskAsync<ListTransactionsResponse>(request, version)).Error == KafkaError.None);
        return [.. response.Transactions.Select(static one => one.Id).Order(StringComparer.Ordinal)];
    }
}
