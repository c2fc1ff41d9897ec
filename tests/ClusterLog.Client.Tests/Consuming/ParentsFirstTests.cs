using ClusterLog.Client.Tests.Support;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Tests.Consuming;

/// <summary>Each record is one letter in its own batch, and a fetch returns one batch of each partition.</summary>
public sealed class ParentsFirstTests : IAsyncDisposable
{
    private const long Pending = -1;

    private static readonly ConsumeOptions Following = new()
    {
        Topic = "t",
        PartitionFetchBytesMax = 1,
        FetchWaitMax = TimeSpan.FromMilliseconds(10),
    };

    private static readonly ConsumeOptions Stored = Following with { UntilEnd = true };

    private readonly FakeCluster _cluster = new(3);
    private readonly ClusterLogClient _client;
    private long _timestamp = 1_000;

    public ParentsFirstTests()
    {
        _cluster.AddTopic("t");
        _cluster.TopicIds["t"] = Guid.NewGuid();
        _client = _cluster.CreateClient();
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private FakePartition[] Partitions => _cluster.Topics["t"];

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Consume_AfterTwoGrowths_ReadsEachAncestorFirst(bool untilEnd)
    {
        await GrowTwiceAsync();

        Assert.Equal("abcdefg", await ReadAsync(Following with { UntilEnd = untilEnd }, count: 7));
    }

    [Theory]
    [InlineData("3,0", "abcg")]
    [InlineData("3,1", "defg")]
    [InlineData("3", "g")]
    public async Task Consume_SomePartitions_WaitsForThoseAncestorsThatItReads(string partitions, string expected)
    {
        await GrowTwiceAsync();

        var options = Stored with { Partitions = [.. partitions.Split(',').Select(int.Parse)] };

        Assert.Equal(expected, await ReadAsync(options));
    }

    [Fact]
    public async Task Consume_FromATime_ReadsTheRestOfEachAncestorFirst()
    {
        await GrowTwiceAsync();

        var from = StartPosition.AtTimestamp(DateTimeOffset.FromUnixTimeMilliseconds(1_001));

        Assert.Equal("bcdefg", await ReadAsync(Stored with { From = from }));
    }

    [Theory]
    [InlineData(1, 0, "bcdefg")]
    [InlineData(3, 1, "efg")]
    [InlineData(0, 3, "abcg")]
    [InlineData(9, 0, "abcdefg")]
    public async Task Consume_FromOffsets_ReadsTheRestOfEachAncestorFirst(long first, long second, string expected)
    {
        await GrowTwiceAsync();
        var options = Following with
        {
            FromOffsets = new Dictionary<int, Offset> { [0] = new(first), [1] = new(second) },
            WhenOutOfRange = OffsetResetPolicy.Earliest,
        };

        Assert.Equal(expected, await ReadAsync(options, expected.Length));
        Assert.Equal(expected, await ReadAsync(options with { UntilEnd = true }));
    }

    [Fact]
    public async Task Consume_FromLatest_ReadsANewRecordOfAChild()
    {
        await GrowTwiceAsync();
        var reading = ReadAsync(Following with { From = StartPosition.Latest }, count: 1);
        await _cluster.WaitUntilAsync(() => Partitions[3].Fetches > 0);

        await WriteAsync(3, "h");

        Assert.Equal("h", await reading);
    }

    [Fact]
    public async Task Consume_TrimmedAncestors_DoNotHoldTheChild()
    {
        await GrowTwiceAsync();
        (Partitions[0].LogStart, Partitions[1].LogStart) = (3, 2);

        Assert.Equal("fg", await ReadAsync(Stored));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Consume_WhileTheTopicGrows_DoesNotFetchTheChildBeforeItKnowsTheSplit(bool subscribes)
    {
        var records = subscribes ? _client.SubscribeAsync(["t"], Cancel) : _client.ConsumeAsync(Following, Cancel);
        var reading = JoinAsync(records.Take(4));
        await _cluster.WaitUntilAsync(() => Partitions[0].Fetches > 0);
        await WriteAsync(0, "a");
        Split(new MetadataGrowth(2, [Pending]));
        await WriteAsync(1, "d");
        await WriteAsync(0, "b");
        await AssertWaitsAsync(child: 1);

        await WriteAsync(0, "c");
        Split(new MetadataGrowth(2, [3]));

        Assert.Equal("abcd", await reading);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Consume_OpenTransactionBelowTheSplit_HoldsTheChildUntilItEnds(bool untilEnd)
    {
        await GrowTwiceAsync();
        Partitions[0].OpenFrom = 1;
        var reading = ReadAsync(Following with { UntilEnd = untilEnd }, count: 7);
        await AssertWaitsAsync(child: 1);

        Partitions[0].OpenFrom = null;

        Assert.Equal("abcdefg", await reading);
    }

    [Fact]
    public async Task Consume_ForACallerThatContinuesLater_LeavesTheWaitingChildren()
    {
        await GrowTwiceAsync();
        Partitions[0].OpenFrom = 1;

        Assert.Equal("a", await ReadAsync(Stored with { LeavesWaitingChildren = true }));
    }

    [Fact]
    public async Task ConsumeUntilEnd_SplitIsPendingAndTheChildIsEmpty_Ends()
    {
        await WriteAsync(0, "ab");
        Split(new MetadataGrowth(2, [Pending]));

        Assert.Equal("ab", await ReadAsync(Stored));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Consume_ParentHasLostItsLastRecords_ReadsTheChild(bool untilEnd)
    {
        await WriteAsync(0, "ab");
        Split(new MetadataGrowth(2, [5]));
        await WriteAsync(1, "c");

        Assert.Equal("abc", await ReadAsync(Following with { UntilEnd = untilEnd }, untilEnd ? int.MaxValue : 3));
    }

    [Theory]
    [InlineData(true, "abcd")]
    [InlineData(false, "abd")]
    public async Task ConsumeUntilEnd_OnAMirror_WaitsForTheCopyOrTheFailover(bool isCopied, string expected)
    {
        await WriteAsync(0, "ab");
        _cluster.Split("t", isCopying: true, new MetadataGrowth(2, [3]));
        await WriteAsync(1, "d");
        var reading = ReadAsync(Stored);
        await AssertWaitsAsync(child: 1);

        if (isCopied)
        {
            await WriteAsync(0, "c");
        }
        else
        {
            Split(new MetadataGrowth(2, [2]));
        }

        Assert.Equal(expected, await reading);
    }

    [Fact]
    public async Task ConsumeUntilEnd_ParentHasNoLeader_FailsWithoutReadingTheChild()
    {
        await GrowTwiceAsync();
        _cluster.MoveLeader(Partitions[0], brokerId: 0);
        await using var impatient = _cluster.CreateClient(requestTimeout: TimeSpan.FromMilliseconds(500));

        await Assert.ThrowsAsync<ClusterLogException>(() => Text.ReadAsync(impatient, Stored));

        Assert.Equal(0, Partitions[3].Fetches);
    }

    [Fact]
    public async Task Consume_TopicIsCreatedAgainWhileAChildWaits_Fails()
    {
        await GrowTwiceAsync();
        Partitions[0].OpenFrom = 1;
        var reading = ReadAsync(Stored);
        await AssertWaitsAsync(child: 1);

        lock (_cluster.Gate)
        {
            _cluster.Splits.Remove("t");
            _cluster.TopicIds["t"] = Guid.NewGuid();
            _cluster.AddTopic("t", 4);
        }

        _cluster.SignalChange();
        Assert.Equal(ErrorCode.TopicRecreated, (await Assert.ThrowsAsync<ClusterLogException>(() => reading)).Code);
    }

    private static async Task<string> JoinAsync(IAsyncEnumerable<ConsumedRecord> records) =>
        string.Concat(await records.Select(Text.Value).ToListAsync(Cancel));

    private Task<string> ReadAsync(ConsumeOptions options, int count = int.MaxValue) =>
        JoinAsync(_client.ConsumeAsync(options, Cancel).Take(count));

    private void Split(params MetadataGrowth[] growths) => _cluster.Split("t", isCopying: false, growths);

    /// <summary>Partition 0 has "abc", its child 1 has "def", and that one's child 3 has "g".</summary>
    private async Task GrowTwiceAsync()
    {
        Split(new(2, [3]), new(4, [3, 3]));
        await WriteAsync(0, "abc");
        await WriteAsync(1, "def");
        await WriteAsync(3, "g");
    }

    /// <summary>The child is not fetched while several fetches of partition 0 come and go.</summary>
    private async Task AssertWaitsAsync(int child)
    {
        var before = _cluster.ReceivedFetches;
        await _cluster.WaitUntilAsync(() => _cluster.ReceivedFetches >= before + 5);
        Assert.Equal(0, Partitions[child].Fetches);
    }

    private async Task WriteAsync(int partition, string letters)
    {
        await using var writer = _cluster.CreateClient();
        await using var producer = writer.CreateProducer();
        foreach (var letter in letters)
        {
            var time = DateTimeOffset.FromUnixTimeMilliseconds(_timestamp++);
            await producer.ProduceAsync(Text.Record($"{letter}", partition) with { Timestamp = time }, Cancel);
        }
    }
}
