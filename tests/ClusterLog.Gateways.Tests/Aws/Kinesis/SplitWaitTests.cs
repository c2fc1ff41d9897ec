using ClusterLog.Aws.Kinesis;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Testing;

namespace ClusterLog.Gateways.Tests.Aws.Kinesis;

/// <summary>A stream that grows from two shards to four while a put is under way.</summary>
public sealed class SplitWaitTests
{
    private const long Pending = -1;
    private const long Stored = 7;

    private readonly ManualTimeProvider _time = new();
    private ShardMap _shards = Grown(Pending, Pending);

    private SplitWait Wait => new(() => _shards, _time, TestContext.Current.CancellationToken);

    [Theory]
    [InlineData(Stored, 2)]
    [InlineData(Stored + 1, 0)]
    public async Task AfterStoring_UntilTheSplitIsKnown_WaitsAndThenNamesTheRecordsShard(long split, int shard)
    {
        var waiting = Wait.AfterStoringAsync([0]);
        Assert.False(waiting.IsCompleted);

        _shards = Grown(split, Pending);
        _time.Advance(ShardMap.SettlingPause);

        Assert.Equal(shard, (await waiting).Holding(0, Stored).Number);
    }

    [Fact]
    public async Task AfterStoring_WhenTheSplitNeverComes_NamesTheParentInsteadOfFailing()
    {
        var waiting = Wait.AfterStoringAsync([1]);
        Assert.False(waiting.IsCompleted);

        // The clock moves only while the wait has a timer.
        while (!waiting.IsCompleted)
        {
            _time.Advance(TimeSpan.FromSeconds(_time.TimerCount));
            await Task.Yield();
        }

        Assert.Equal(1, (await waiting).Holding(1, Stored).Number);
        Assert.InRange(_time.GetElapsedTime(0).TotalSeconds, 20, 29);
    }

    [Fact]
    public void AfterStoring_WhileOnlyAnotherParentIsPending_DoesNotWait()
    {
        _shards = Grown(Stored, Pending);

        Assert.True(Wait.AfterStoringAsync([0, 2]).IsCompletedSuccessfully);
    }

    [Fact]
    public async Task TryWait_WhenTheNextGrowthHasBegun_DoesNotWaitForThatOne()
    {
        var waiting = Wait.TryWaitAsync(_shards, [0]);

        _shards = new(2, 8, [new LocalGrowth(4, [0, 0]), new LocalGrowth(8, [Pending, Pending, Pending, Pending])]);
        _time.Advance(ShardMap.SettlingPause);

        Assert.True(await waiting);
    }

    private static ShardMap Grown(long first, long second) => new(2, 4, [new LocalGrowth(4, [first, second])]);
}
