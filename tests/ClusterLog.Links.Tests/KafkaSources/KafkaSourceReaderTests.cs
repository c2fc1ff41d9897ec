using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Tests.Wire;
using ClusterLog.Kafka.Wire;
using ClusterLog.Links.KafkaSources;
using ClusterLog.Links.Sources;
using static ClusterLog.Kafka.Tests.KafkaCluster;

namespace ClusterLog.Links.Tests.KafkaSources;

public sealed class KafkaSourceReaderTests(TwoSites sites) : IAsyncLifetime
{
    private readonly ScriptedBroker _broker = new();
    private KafkaSource _source = null!;
    private ISourceReader _reader = null!;

    public async ValueTask InitializeAsync()
    {
        _source = _broker.Open(sites.Target);
        await _source.LocateAsync(["t"], Cancelled);
        _reader = _source.OpenReader(1);
    }

    public async ValueTask DisposeAsync()
    {
        await _reader.DisposeAsync();
        await _source.DisposeAsync();
        await _broker.DisposeAsync();
    }

    [Fact]
    public async Task Fetch_InASession_SendsOnlyChangesAndReturnsEveryPartition()
    {
        Serve(
            Answer(Part(0, end: 1, new TestBatch(0)), Part(1, end: 7)),
            Answer(),
            new(0, KafkaError.FetchSessionIdNotFound, 0, []),
            Answer(Part(1, end: 7)));

        await FetchAsync(At(0), At(7, partition: 1));
        var idle = await FetchAsync(At(1), At(7, partition: 1));
        var last = await FetchAsync(At(7, partition: 1));

        Assert.Equal([1, 7], idle.Select(one => one.Range.End));
        Assert.All(idle.Concat(last), one => Assert.Equal(FetchOutcome.Read, one.Outcome));
        var sent = _broker.Received<FetchRequest>().Select(request => (
            request.SessionId,
            request.SessionEpoch,
            request.Topics.Sum(topic => topic.Partitions.Length),
            request.Forgotten.Length));
        Assert.Equal([(0, 0, 2, 0), (9, 1, 1, 0), (9, 2, 0, 1), (0, 0, 1, 0)], sent);
    }

    [Fact]
    public async Task Fetch_ThatIsThrottled_DoesNotRepeatTheLastHighWatermark()
    {
        Serve(Answer(Part(0, end: 3)), new(ThrottleMs: 1, 0, 9, []));

        Assert.Equal(FetchOutcome.Read, (await FetchAsync(At(3)))[0].Outcome);
        Assert.Equal(FetchOutcome.Retry, (await FetchAsync(At(3)))[0].Outcome);
    }

    [Theory]
    [InlineData(4, 9, "Truncated")]
    [InlineData(5, 9, "Retry")]
    [InlineData(4, 10, "Retry")]
    public async Task Fetch_BeyondTheHighWatermark_IsATruncationOnlyIfALaterLeaderLacksTheRecords(
        long mark, long epochEnd, string outcome)
    {
        _broker.EpochEnd = epochEnd;
        Serve(Answer(Part(0, end: 8)));

        Assert.Equal(outcome, $"{(await FetchAsync(At(10, mark)))[0].Outcome}");
    }

    [Theory]
    [InlineData(4, "Read", 11)]
    [InlineData(5, "Truncated", 10)]
    public async Task Fetch_AtANewEpoch_ComparesThePreviousBatch(int previousEpoch, string outcome, long next)
    {
        var (previous, current) = (new TestBatch(9) { Epoch = previousEpoch }, new TestBatch(10) { Epoch = 5 });
        Serve(Answer(Part(0, end: 11, current)), Answer(Part(0, end: 11, previous, current)));

        var first = (await FetchAsync(At(10, mark: 4)))[0];
        var second = (await FetchAsync(At(10, mark: 4)))[0];

        Assert.Equal((FetchOutcome.Read, 10), (first.Outcome, first.NextOffset));
        Assert.Equal((outcome, next), ($"{second.Outcome}", second.NextOffset));
        Assert.Equal([10, 9], _broker.Received<FetchRequest>().Select(one => one.Topics[0].Partitions[0].Offset));
        Assert.Single(_broker.Received<OffsetForLeaderEpochRequest>());
    }

    [Fact]
    public async Task Fetch_OfMutatedResponses_ReturnsResultsOrThrowsSourceException()
    {
        _broker.On<FetchRequest>(_ => Answer(Part(0, end: 9, new(3, 4), new(6, 8)), Part(1, end: 0)));
        _broker.On<ListOffsetsRequest>(_ => new ListOffsetsResponse(0, [new("t", [new(0, 0, -1, 2, 5)])]));
        for (var seed = 0; seed < 200; seed++)
        {
            var random = new Random(seed);

            // Damaged metadata would name other addresses.
            _broker.Damage = (response, bytes) =>
                response is not MetadataResponse && random.Next(3) == 0 ? Samples.Mutate(bytes, random) : bytes;

            var failure = await Record.ExceptionAsync(async () =>
            {
                Assert.Equal(2, (await FetchAsync(At(3, mark: 0), At(0, partition: 1))).Length);
                await _source.ReadRangesAsync([new("t", 0)], Cancelled).WaitAsync(Patience, Cancelled);
            });

            Assert.True(failure is null or SourceException, $"Seed {seed}: {failure}");
        }
    }

    private static SourcePosition At(long offset, long mark = -1, int partition = 0) =>
        new(new("t", partition), Guid.Empty, offset, mark);

    private static FetchResponse.Partition Part(int index, long end, params TestBatch[] batches) =>
        new(index, 0, end, end, 0, [], -1, new(TestBatch.Join(batches)));

    private static FetchResponse Answer(params FetchResponse.Partition[] partitions) =>
        new(0, 0, SessionId: 9, partitions.Length == 0 ? [] : [new("t", Guid.Empty, partitions)]);

    private void Serve(params FetchResponse[] responses)
    {
        var next = 0;
        _broker.On<FetchRequest>(_ => responses[next++]);
    }

    private async Task<FetchedPartition[]> FetchAsync(params SourcePosition[] positions)
    {
        using var fetch = await _reader.FetchAsync(positions, 1 << 20, TimeSpan.Zero, Cancelled);
        return [.. fetch.Partitions];
    }
}
