using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>A parent on three brokers. Only its first leader hears that the topic grows from 1 to 2.</summary>
public sealed class GrowthFenceTests : IDisposable
{
    private const long Producer = 7;
    private const ErrorCode Stale = ErrorCode.StalePartitionCount;

    private readonly HandCluster _cluster = new() { Level = FeatureLevel.ExactGrowth };
    private readonly PartitionInfo _info = HandCluster.Info(1, 2, 3);
    private int _leader;

    public GrowthFenceTests()
    {
        for (var id = 1; id <= 3; id++)
        {
            _cluster.Start(id).Open(_info);
        }

        _leader = _cluster.AwaitLeader(_info.Group).Id;
    }

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Produce_AfterTheFence_RefusesOnlyNewBatchesOfALowerCount()
    {
        Send(sequence: 0, count: 1);
        Fence();

        var retry = Send(sequence: 0, count: 1);
        Assert.Equal((ErrorCode.None, true, 0), (retry.Code, retry.IsDuplicate, retry.Offset));
        Assert.Equal(Stale, Send(sequence: 1, count: 1).Code);
        Assert.Equal(ErrorCode.OutOfOrderSequence, Send(sequence: 2, count: 1).Code);
        Assert.Equal(ErrorCode.None, Send(sequence: 1, count: 2).Code);
        Assert.Equal(ErrorCode.None, Send(sequence: 2, count: 0).Code);
        Assert.Equal(ErrorCode.None, Send(sequence: 3, count: 3).Code);
        Assert.Equal(["0", "1", "2", "3"], _cluster.Fetch(_leader, _info, 0).Values);
    }

    [Fact]
    public void Produce_ToAGrownTopicWithoutAFence_IsStaleOnlyOnceTheFenceIsCommitted()
    {
        HearOfGrowth();

        Assert.Equal(ErrorCode.LeaderNotAvailable, Send(sequence: 0, count: 1).Code);
        Assert.Equal(Stale, Send(sequence: 0, count: 1).Code);
    }

    [Fact]
    public void Produce_ToALeaderThatIsCutOff_IsNeverStale()
    {
        _cluster.Cut(_leader);
        Fence();

        // The next leader may store a delayed copy, so the producer must keep the batch as it is.
        Assert.Equal(ErrorCode.LeaderNotAvailable, Send(sequence: 0, count: 1).Code);
        _leader = _cluster.AwaitLeader(_info.Group).Id;
        Assert.Equal(ErrorCode.None, Send(sequence: 0, count: 1).Code);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Produce_ToARestartedLeaderWithOldMetadata_IsStale(bool hasCheckpoint)
    {
        Fence();
        _cluster.Tick(5);
        for (var id = 1; id <= 3 && hasCheckpoint; id++)
        {
            _cluster[id].Replica(_info.Group).SaveCheckpoint();
        }

        _cluster.Tick(2);
        for (var id = 1; id <= 3; id++)
        {
            _cluster.Restart(id).Open(_info);
        }

        _leader = _cluster.AwaitLeader(_info.Group).Id;
        Assert.Equal(Stale, Send(sequence: 0, count: 1).Code);
    }

    [Fact]
    public void Produce_AfterARecovery_IsStaleOnlyIfTheGrowthHasSurvived()
    {
        Fence();
        _cluster.Recoveries = 1;
        _cluster[_leader].Partition(_info).Follow(_info);
        Assert.Equal(ErrorCode.None, Send(sequence: 0, count: 1).Code);

        Fence();
        Assert.Equal(Stale, Send(sequence: 1, count: 1).Code);
    }

    [Fact]
    public void Produce_BelowTheFeatureLevel_IsStoredAndLogsNoFence()
    {
        _cluster.Level = FeatureLevel.Letters;
        Fence();

        Assert.Equal(ErrorCode.None, Send(sequence: 0, count: 1).Code);
        Assert.Null(_cluster[_leader].Partition(_info).Fence.Applied);
    }

    private void HearOfGrowth() => _cluster[_leader].Partition(_info).Follow(
        _info with { Config = _info.Config with { Splits = new([GrowthStep.Begin(1, 2)]) } });

    private void Fence()
    {
        HearOfGrowth();
        _cluster[_leader].Partition(_info).Fence.Raise();
        _cluster.Tick();
    }

    private HandReply Send(int sequence, int count)
    {
        var batch = RawFrames.Batch(Producer, 0, sequence, $"{sequence}");
        var reply = _cluster.Begin(_leader, _info, batch, partitionCount: count);
        _cluster.Settle();
        return reply;
    }
}
