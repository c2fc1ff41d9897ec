using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;
using static ClusterLog.Broker.Tests.State.Retention.TimedTopic;

namespace ClusterLog.Broker.Tests.State.Retention;

/// <summary>Wrong producer clocks and deduplication against each limit, and limits against each other.</summary>
public sealed class RecordAgesTests : IDisposable
{
    private readonly TimedTopic _topic = new();

    public static MatrixTheoryData<string, long> DeletingAges => new(
        ["retention.time", "unsubscribed compact retention.time", "topic depth.age", "acked subscription depth.age"], [-Year, Year]);

    public static MatrixTheoryData<string, long> BlockingAges => new(
        ["subscription depth.age reject", "subscription depth.age hold", "topic depth.age reject", "topic depth.age hold"], [-Year, Year]);

    public void Dispose() => _topic.Dispose();

    [Theory]
    [MemberData(nameof(DeletingAges))]
    public void WrongClock_NeitherHastensNorBlocksExpiry(string limit, long skew)
    {
        _topic.Limit(limit);
        _topic.Send(skew: skew);
        _topic.Send();
        _topic.Hand.RestartAll();
        _topic.Pass(Age / 2);
        Assert.Equal([0, 1], _topic.Hand.Kept);
        _topic.Pass(Age);
        _topic.Hand.AwaitKept();
    }

    [Theory]
    [MemberData(nameof(BlockingAges))]
    public void WrongClock_NeitherTriggersNorDisablesBackpressure(string limit, long skew)
    {
        _topic.Limit(limit);
        _topic.Send(skew: skew);
        _topic.Pass(0);
        Assert.Equal(ErrorCode.None, _topic.Send().Code);
        _topic.Pass(Age);
        var late = _topic.Send();
        Assert.True(late.IsHeld || late.Code == ErrorCode.QueueFull);
    }

    [Theory]
    [InlineData("retention.bytes")]
    [InlineData("topic depth.records")]
    [InlineData("subscription depth.bytes")]
    public void WrongClock_DoesNotAffectSizeLimits(string limit)
    {
        _topic.Limit(limit);
        _topic.Send(skew: -Year);
        _topic.Send(skew: Year);
        _topic.Pass(Hour);
        Assert.Equal([0, 1], _topic.Waiting);
        _topic.ExceedLimits();
        Assert.True(_topic.Waiting[0] > 10);
    }

    [Theory]
    [InlineData(-Year)]
    [InlineData(Year)]
    public void WrongClock_AffectsNeitherDueTimeNorDeduplicationNorAckedCleanup(long skew)
    {
        _topic.Limit("acked");
        _topic.Send(delay: Hour, skew, id: "a");
        _topic.Pass(Age);
        Assert.True(_topic.Send(id: "a").IsDuplicate);
        _topic.Pass(Hour / 2);
        Assert.Empty(_topic.Receive());
        Assert.False(_topic.Send(id: "a").IsDuplicate);
        _topic.Pass(Hour / 2);
        _topic.Hand.DoAllBut(_topic.Hand.Queue);
        _topic.Hand.AwaitKept();
    }

    [Theory]
    [InlineData(FeatureLevel.LeasedLimit, Year)]
    [InlineData(FeatureLevel.Safeguards, Year)]
    [InlineData(FeatureLevel.Safeguards, -Year)]
    public void Retention_SetLater_DeletesOldRecordsAtOnce_AndMisdatedOnesAfterOnePeriod(int storedAtLevel, long skew)
    {
        _topic.Hand.Cluster.Level = storedAtLevel;
        _topic.ExceedLimits();
        _topic.Send(skew: skew);
        _topic.Hand.Cluster.Level = FeatureLevel.Safeguards;
        _topic.Limit("retention.time");
        _topic.Pass(0);
        Assert.InRange(_topic.Partition.FirstOffset, 15, 20);
        _topic.Pass(Age);
        Assert.Empty(_topic.Hand.Kept);
    }

    [Fact]
    public void Backlog_OfARecordDatedAfterYear9999_ReportsThePresent()
    {
        _topic.Send(skew: 50_000 * Year);
        Assert.Equal(_topic.Partition.UnixNow, _topic.Partition.Queues.ReadBacklog()!.OldestMs);
    }

    [Fact]
    public void AncientRecord_StoredAtLevel13_BlocksNoWrite()
    {
        _topic.Hand.Cluster.Level = FeatureLevel.LeasedLimit;
        _topic.Limit("subscription depth.age reject");
        _topic.Send(skew: -Year);
        _topic.Hand.Cluster.Level = FeatureLevel.Safeguards;
        _topic.Pass(0);
        Assert.Equal(ErrorCode.None, _topic.Send().Code);
    }

    [Theory]
    [InlineData("retention.time")]
    [InlineData("acked")]
    [InlineData("topic depth.age")]
    [InlineData("topic depth.records")]
    [InlineData("topic depth.bytes")]
    [InlineData("purge")]
    public void Deduplication_OutlivesDeletionAndARestart_ThenFreesTheLog(string limit)
    {
        var hand = _topic.Hand;
        _topic.Limit(limit);
        _topic.Send(id: "a");
        hand.DoAllBut(hand.Queue);
        hand.Cluster.Produce(1, hand.Info, 7, 0, ByHand.HandSurvivors.ValueAt(1));
        _topic.ExceedLimits();
        hand.DoAllBut(hand.Queue);
        hand.Cluster[1].Post(hand.Info.Group, new TrimWork(hand.Info, limit == "purge" ? 22 : 0) { DeadlineMilliseconds = long.MaxValue });
        hand.Cluster.TickUntil(() => _topic.Partition.StartOffset > 10);
        hand.RestartAll();
        _topic.Pass(0);
        Assert.True(_topic.Send(id: "a").IsDuplicate);

        _topic.Pass(Year);
        Assert.True(_topic.Partition.Replica.Log.FirstOffset > 0);
        Assert.False(_topic.Send(id: "a").IsDuplicate);

        // Producers are evicted by number, never by time.
        Assert.True(hand.Cluster.Produce(hand.Leader, hand.Info, 7, 0, "retry").IsDuplicate);
    }

    [Fact]
    public void Deduplication_DoesNotKeepMoreThanRetentionBytes()
    {
        _topic.Limit("retention.bytes");
        _topic.Send(id: "a");
        _topic.ExceedLimits();
        Assert.True(_topic.Partition.Replica.Log.FirstOffset > 0);
        Assert.True(_topic.Send(id: "a").IsDuplicate);
    }

    [Theory]
    [InlineData("retention.time topic depth.records reject")]
    [InlineData("retention.time subscription depth.bytes reject")]
    public void FullQueue_DoesNotRememberARejectedId_AndRetentionMakesRoom(string limit)
    {
        _topic.Limit(limit);
        _topic.Hand.ProduceBatch(0);
        Assert.Equal(ErrorCode.QueueFull, _topic.Send(id: "a").Code);
        _topic.Pass(Age);
        var again = _topic.Send(id: "a");
        Assert.Equal((ErrorCode.None, false), (again.Code, again.IsDuplicate));
    }

    [Fact]
    public void PartialTrim_WithoutRetention_FreesTheDisk()
    {
        var hand = _topic.Hand;
        for (var i = 0; i < 5; i++)
        {
            _topic.ExceedLimits();
        }

        var before = hand.BytesOnDisk(1);
        hand.Cluster[1].Post(hand.Info.Group, new TrimWork(hand.Info, 70) { DeadlineMilliseconds = long.MaxValue });
        _topic.Pass(0);
        hand.Thin(1);
        Assert.InRange(hand.BytesOnDisk(1), 1, before / 2);
        Assert.Equal(30, _topic.Receive().Length);
    }

    [Fact]
    public void PartialTrim_OfACompactedTopic_FreesTheDisk()
    {
        var hand = _topic.Hand;
        _topic.Limit("unsubscribed compact");
        for (var i = 0; i < 100; i++)
        {
            _topic.Send(key: $"{i}");
            hand.Step();
        }

        hand.Thin(1);
        var before = hand.BytesOnDisk(1);
        hand.Cluster[1].Post(hand.Info.Group, new TrimWork(hand.Info, 70) { DeadlineMilliseconds = long.MaxValue });
        _topic.Pass(0);
        hand.Thin(1);
        Assert.InRange(hand.BytesOnDisk(1), 1, before / 2);
        _topic.Limit("none");
        Assert.Equal(30, _topic.Receive().Length);
    }
}
