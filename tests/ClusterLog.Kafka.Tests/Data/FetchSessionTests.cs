using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Tests.Data;

/// <summary>Incremental fetches (KIP-227).</summary>
public sealed class FetchSessionTests(SingleBroker cluster) : IAsyncLifetime
{
    private const int Partitions = 4;

    private readonly RawClient _client = cluster.Connect();
    private readonly RawClient _producer = cluster.Connect();
    private string _topic = "";
    private Guid _topicId;
    private short _version = 12;
    private int _session;
    private int _epoch;

    public async ValueTask InitializeAsync()
    {
        _topic = await cluster.CreateTopicAsync(Partitions);
        _topicId = cluster.Services[1].Metadata.Snapshot.Topics[_topic].Id;
    }

    public ValueTask DisposeAsync()
    {
        _client.Dispose();
        _producer.Dispose();
        return ValueTask.CompletedTask;
    }

    [Theory]
    [InlineData(7)]
    [InlineData(12)]
    [InlineData(13)]
    public async Task Fetch_InASession_ReturnsOnlyPartitionsWithNews(short version)
    {
        _version = version;
        await OpenAsync();
        Assert.Empty(await FetchAsync(Next()));

        var waiting = FetchAsync(Next() with { MaxWaitMs = 30_000 });
        await ProduceAsync(2);

        var news = Assert.Single(await waiting);
        Assert.Equal((2, 1L, true), (news.Index, news.HighWatermark, news.Records.Length > 0));

        // Records come again until the client moves its offset.
        Assert.Equal(news.Records.Length, Assert.Single(await FetchAsync(Next())).Records.Length);
        Assert.Empty(await FetchAsync(Next((2, 1))));
        Assert.Equal(news.Records.Length, Assert.Single(await FetchAsync(Next((2, 0)))).Records.Length);
    }

    [Fact]
    public async Task Fetch_OfAForgottenPartition_ResumesWhenItIsAddedAgain()
    {
        await OpenAsync();
        await FetchAsync(Next());
        await ProduceAsync(1);

        Assert.Empty(await FetchAsync(Next() with { Forgotten = [new(_topic, _topicId, [1])] }));
        Assert.Empty(await FetchAsync(Next()));
        Assert.NotEqual(0, Assert.Single(await FetchAsync(Next((1, 0)))).Records.Length);
    }

    [Fact]
    public async Task Fetch_WithRoomForOneBatch_ServesThePartitionsInTurns()
    {
        await OpenAsync();
        for (var i = 0; i < 2 * Partitions; i++)
        {
            await ProduceAsync(i % Partitions);
        }

        List<int> served = [];
        var request = Next();
        while (served.Count < 2 * Partitions)
        {
            var results = await FetchAsync(request with { MaxBytes = 1 });
            var index = Assert.Single(results, one => one.Records.Length > 0).Index;
            served.Add(index);
            request = Next((index, served.Count(one => one == index)));
        }

        Assert.Equal([0, 1, 2, 3, 0, 1, 2, 3], served);
    }

    [Theory]
    [InlineData(12, (short)KafkaError.UnknownTopicOrPartition)]
    [InlineData(13, (short)KafkaError.UnknownTopicId)]
    public async Task Fetch_AfterItsTopicIsDeleted_ReportsItEachTime(short version, short expected)
    {
        _version = version;
        await OpenAsync();
        await FetchAsync(Next());

        await cluster.Native.Admin.DeleteTopicAsync(_topic, Cancelled);

        await UntilAsync(async () => await FailedAsync() == Partitions);
        Assert.Equal(Partitions, await FailedAsync());

        async Task<int> FailedAsync() => (await FetchAsync(Next())).Count(one => one.Error == (KafkaError)expected);
    }

    [Fact]
    public async Task Fetch_OutOfOrderOrOutsideItsSession_IsRefused()
    {
        await OpenAsync();
        var next = Next();

        Assert.Equal(KafkaError.InvalidFetchSessionEpoch, await ErrorAsync(_client, next with { SessionEpoch = 5 }));
        Assert.Equal(KafkaError.FetchSessionIdNotFound, await ErrorAsync(_client, next with { SessionId = -3 }));
        Assert.Equal(KafkaError.FetchSessionIdNotFound, await ErrorAsync(_producer, next));
        Assert.Equal(KafkaError.None, await ErrorAsync(_client, next));
        Assert.Equal(KafkaError.None, await ErrorAsync(_client, next with { SessionEpoch = -1 }));
        Assert.Equal(KafkaError.FetchSessionIdNotFound, await ErrorAsync(_client, Next()));
    }

    private async Task<KafkaError> ErrorAsync(RawClient client, FetchRequest request) =>
        (await client.AskAsync<FetchResponse>(request, _version)).Error;

    private Task OpenAsync() => UntilAsync(async () =>
    {
        _epoch = 0;
        var results = await FetchAsync(Next((0, 0), (1, 0), (2, 0), (3, 0)));
        return results.Count(one => one.Error == KafkaError.None) == Partitions;
    });

    private FetchRequest Next(params (int Index, long Offset)[] changed)
    {
        var partitions = changed.Select(one => new FetchRequest.Partition(one.Index, -1, one.Offset, -1, -1, 1 << 20));
        return RawClient.Fetch(_topic, waitMs: 5) with
        {
            SessionId = _session,
            SessionEpoch = _epoch++,
            Topics = [new(_topic, _topicId, [.. partitions])],
        };
    }

    private async Task<FetchResponse.Partition[]> FetchAsync(FetchRequest request)
    {
        var response = await _client.AskAsync<FetchResponse>(request, _version);
        Assert.Equal(KafkaError.None, response.Error);
        Assert.NotEqual(0, response.SessionId);
        _session = response.SessionId;
        return [.. response.Topics.SelectMany(topic => topic.Partitions)];
    }

    private async Task ProduceAsync(int partition)
    {
        var request = new ProduceRequest(null, -1, 60_000, [new(_topic, [new(partition, RawClient.Batch())])]);
        var response = await _producer.AskAsync<ProduceResponse>(request);
        Assert.Equal(KafkaError.None, response.Topics[0].Partitions[0].Error);
    }
}
