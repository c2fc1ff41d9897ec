using ClusterLog.Broker.Services;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Protocol.Messages;
using ClusterLog.Testing;

namespace ClusterLog.Broker.Tests.Native;

public sealed class ProduceWindowTests
{
    private const int Batch = ProduceShare.OwnBytes + 1;
    private const int HangsAfterMs = 60_000;

    private readonly ManualTimeProvider _time = new();
    private readonly ProduceWindow _window;
    private readonly ProduceShare _mine;
    private readonly ProduceShare _other;

    public ProduceWindowTests()
    {
        _window = new ProduceWindow(4 * Batch, static () => { }, _time);
        (_mine, _other) = (new(_window), new(_window));
    }

    [Theory]
    [InlineData(8 * Batch, 0, false)]
    [InlineData((8 * Batch) + 1, 0, true)]
    [InlineData(Batch - 1, 100 * Batch, false)]
    [InlineData(Batch, 4 * Batch, false)]
    [InlineData(Batch, (4 * Batch) + 1, true)]
    public void Connection_Waits_OnlyWithMoreThanItsShareOfAFullWindow(int mine, int others, bool waits)
    {
        _mine.Enter(mine);
        _other.Enter(others);
        Assert.Equal(waits, !_mine.WaitForTurnAsync().IsCompleted);
    }

    [Theory(Timeout = HangsAfterMs)]
    [InlineData(0, 100 * Batch)] // it is within its share then
    [InlineData(8 * Batch, 0)] // the window has room then
    public async Task Wait_EndsWithAnAnswer(int moreOfMine, int others)
    {
        var entry = _mine.Enter(Batch);
        _mine.Enter(moreOfMine);
        _other.Enter(others);
        _time.Advance(ProduceWindow.Period);
        var wait = _mine.WaitForTurnAsync();
        Assert.False(wait.IsCompleted);
        _mine.Leave(ref entry);
        await wait;
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task Wait_ForABatchThatIsStuck_Ends_ThoughOthersKeepTheWindowFull()
    {
        _mine.Enter(Batch);
        _time.Advance(ProduceWindow.Period);
        _other.Enter(100 * Batch);
        var wait = _mine.WaitForTurnAsync();
        Assert.False(wait.IsCompleted);
        _time.Advance(ProduceWindow.Period);
        await wait;
        Assert.Equal(100 * Batch, _window.Bytes);
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task Wait_AfterASlowCommitInAFullWindow_LastsTwiceAsLongAgain()
    {
        var entry = _mine.Enter(Batch);
        _other.Enter(100 * Batch);
        var wait = _mine.WaitForTurnAsync();
        _time.Advance(ProduceShare.SlowCommit);
        _mine.Leave(ref entry);
        while (!_time.HasTimerIn(2 * ProduceShare.SlowCommit))
        {
            Assert.False(wait.IsCompleted);
            await Task.Yield();
        }

        _time.Advance(2 * ProduceShare.SlowCommit);
        await wait;
    }

    [Fact]
    public void Connection_WithABatchThatIsStuckForLong_WaitsNoMore_UntilThatIsAnswered()
    {
        var stuck = _mine.Enter(1);
        _time.Advance(2 * ProduceShare.StuckPeriods * ProduceWindow.Period);
        _mine.Enter(100 * Batch);
        Assert.True(_mine.WaitForTurnAsync().IsCompleted);
        _mine.Leave(ref stuck);
        Assert.False(_mine.WaitForTurnAsync().IsCompleted);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Batch_MakesRoomOnce_WheneverItLeaves(int periods)
    {
        var entry = _mine.Enter(Batch);
        _time.Advance(periods * ProduceWindow.Period);
        _other.Enter(1);
        Assert.Equal(periods < 2 ? Batch + 1 : 1, _window.Bytes);
        _mine.Leave(ref entry);
        _mine.Leave(ref entry);
        Assert.Equal(1, _window.Bytes);
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task Batch_ThatIsHeldForAFullTopic_LeavesTheWindow()
    {
        var cancelled = TestContext.Current.CancellationToken;
        await using var cluster = await TestCluster.StartAsync(1, cancelled, static options => options.Shards = 1);
        await using var client = await cluster.OpenRawAsync(1, cancelled);
        await client.AskAsync<CreateTopicRequest, CreateTopicResponse>(
            new("t", Partitions: 2, Replicas: 1, HangsAfterMs) { Config = [new("depth.records", "1"), new("overflow", "hold")] });
        await cluster.LeaderOfAsync("t", 0, cancelled);
        await cluster.LeaderOfAsync("t", 1, cancelled);
        await client.ProduceAsync("t", 0, RawFrames.Batch("fills it"));

        // The one shard has seen the first of them when it answers the second.
        await client.SendAsync(100, RawFrames.Produce("t", 0, RawFrames.Batch("is held")));
        await client.ProduceAsync("t", 1, RawFrames.Batch("passes"));
        Assert.Equal(0, cluster[1].BytesInProduceWindow);
    }
}
