using ClusterLog.Client.Tests.Support;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Client.Tests.Consuming;

/// <summary>Wrong and racing start positions. Partition 0 has three records, and partition 1 has one.</summary>
public sealed class PositionTests : IAsyncDisposable
{
    private static readonly ConsumeOptions UntilEnd = new() { Topic = "t", UntilEnd = true };

    private readonly FakeCluster _cluster = new();
    private readonly FakePartition[] _partitions;
    private readonly ClusterLogClient _client;

    public PositionTests()
    {
        _partitions = _cluster.AddTopic("t", 2);
        _client = _cluster.CreateClient();
        Array.ForEach([0, 0, 0, 1], partition => Append(partition, timestamp: 1000));
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Theory]
    [InlineData(2, 1)]
    [InlineData(3, 0)]
    public async Task ConsumeUntilEnd_OffsetThatOnePartitionReaches_ReadsFromThere(long offset, int count)
    {
        var records = await Text.ReadAsync(_client, UntilEnd with { From = StartPosition.AtOffset(offset) });
        Assert.Equal(count, records.Count);
    }

    [Fact]
    public async Task ConsumeUntilEnd_OffsetPastEveryEnd_FailsOrResetsByPolicy()
    {
        var options = UntilEnd with { From = StartPosition.AtOffset(4) };
        Assert.Equal(ErrorCode.OffsetOutOfRange, await CodeAsync(Text.ReadAsync(_client, options)));

        var reset = await Text.ReadAsync(_client, options with { WhenOutOfRange = OffsetResetPolicy.Earliest });
        Assert.Equal(4, reset.Count);
    }

    [Theory]
    [InlineData(1, ErrorCode.OffsetOutOfRange)]
    [InlineData(2, ErrorCode.UnknownPartition)]
    public async Task ConsumeUntilEnd_WrongOffsetOfOnePartition_Fails(int partition, ErrorCode code)
    {
        var options = UntilEnd with { FromOffsets = new Dictionary<int, Offset> { [partition] = new(2) } };
        Assert.Equal(code, await CodeAsync(Text.ReadAsync(_client, options)));
    }

    [Fact(Timeout = 60_000)]
    public async Task Consume_RecordArrivesDuringTheLookupByTime_IsNotSkipped()
    {
        _cluster.BeforeLookup = time =>
        {
            if (time == -1)
            {
                Append(0, timestamp: 3000);
            }
        };
        var from = StartPosition.AtTimestamp(DateTimeOffset.FromUnixTimeMilliseconds(2000));

        var first = await _client.ConsumeAsync(
            new() { Topic = "t", Partitions = [0], From = from }, Cancel).FirstAsync(Cancel);

        Assert.Equal(new Offset(3), first.Offset);
    }

    [Fact]
    public async Task ListOffsets_AtAnOffset_ReportsOnlyWhereItIsHeld()
    {
        var found = await _client.Admin.ListOffsetsAsync("t", StartPosition.AtOffset(2), Cancel);
        Assert.Equal([2L, null], found.Select(static one => one.Offset?.Value));

        var pastTheEnd = _client.Admin.ListOffsetsAsync("t", StartPosition.AtOffset(4), Cancel);
        Assert.Equal(ErrorCode.OffsetOutOfRange, await CodeAsync(pastTheEnd));
    }

    [Fact]
    public async Task DescribeTopic_PartitionWithoutLeader_HasNoOffsetsOfAFollower()
    {
        _cluster.MoveLeader(_partitions[1], 0);
        var topic = await _client.Admin.DescribeTopicAsync("t", Cancel);
        Assert.Equal([3L, null], topic.Partitions.Select(static one => one.LatestOffset?.Value));
    }

    private static async Task<ErrorCode> CodeAsync(Task call) =>
        (await Assert.ThrowsAsync<ClusterLogException>(() => call)).Code;

    private void Append(int partition, long timestamp)
    {
        using var builder = new RecordBatchBuilder();
        builder.Append(timestamp, null, new byte[1], []);
        Assert.Equal(ErrorCode.None, _partitions[partition].Append(builder.Build().ToArray()).Error);
    }
}
