using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Retention;
using ClusterLog.Broker.Tests.ByHand;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;
using static ClusterLog.Broker.Tests.State.Retention.TimedTopic;

namespace ClusterLog.Broker.Tests.State.Retention;

/// <summary>Delays, backoff, redrives and dead letters against each limit.</summary>
public sealed class ScheduledWorkTests : IDisposable
{
    private readonly TimedTopic _topic = new();

    public static TheoryData<string> DeletingLimits =>
    [
        "retention.time", "retention.bytes", "acked retention.time", "topic depth.age", "topic depth.records", "topic depth.bytes",
        "subscription depth.age", "subscription depth.records", "subscription depth.bytes",
    ];

    public static TheoryData<string> BlockingAges =>
        ["subscription depth.age reject", "subscription depth.age hold", "acked topic depth.age reject", "acked topic depth.age hold"];

    public void Dispose() => _topic.Dispose();

    [Theory]
    [MemberData(nameof(DeletingLimits))]
    public void Delay_LongerThanALimit_IsDelivered_AndKeepsNoOtherRecord(string limit)
    {
        _topic.Limit(limit);
        _topic.Send();
        var dueAt = _topic.Partition.UnixNow + Hour;
        _topic.Send(delay: Hour);
        _topic.ExceedLimits();
        AssertOldRecordsLeft(1);

        _topic.Hand.RestartAll();
        _topic.Pass(dueAt - _topic.Partition.UnixNow);
        Assert.Contains(_topic.Receive(), static lease => lease.First == 1);
    }

    [Theory]
    [MemberData(nameof(DeletingLimits))]
    public void BackoffAndRedrive_OutliveALimitSetLater_UntilTheRetryIsOverdue(string limit)
    {
        var dueAt = FailOneAndRedriveOne();
        _topic.Limit(limit);
        _topic.ExceedLimits();
        _topic.Pass(dueAt - _topic.Partition.UnixNow);
        AssertOldRecordsLeft(0, 1);

        _topic.Pass(ScheduledWork.SizeGraceMilliseconds);
        AssertOldRecordsLeft(1);
        Assert.Contains(_topic.Receive(), static lease => lease.First == 1);
    }

    [Fact]
    public void Redrive_ThatKeepsItsPriority_OutlivesALimit()
    {
        _topic.Hand.Cluster.Level = FeatureLevel.QueueModel;
        _topic.Send();
        _topic.Settle(_topic.Receive()[0], SettleVerb.Ack);
        var info = _topic.Hand.Info;
        var change = new SettleChange(info.Subscriptions[0].Id, 0, 1, 0, SettleVerb.Redeliver, 0, 0, string.Empty);
        var command = new QueueCommand(_topic.Partition.UnixNow, [change with { Priority = 3 }]);
        _topic.Partition.Replica.Propose(
            new UnattendedProposal { DeadlineMilliseconds = long.MaxValue },
            EntryKind.Command,
            offsetCount: 0,
            maxTimestamp: 0,
            command.Encode());
        _topic.Partition.Replica.Touch();
        _topic.Limit("retention.time");
        _topic.ExceedLimits();

        AssertOldRecordsLeft(0);
        Assert.Equal(3, _topic.Partition.Queues.QueueOf(info.Subscriptions[0]).Runs.FirstWaiting!.Rank);
    }

    [Theory]
    [InlineData("retention.time")]
    [InlineData("subscription depth.records")]
    public void Delay_StoredAtLevel13_IsSparedWithoutNewCommands_AndTheRestGoesAtLevel14(string limit)
    {
        _topic.Hand.Cluster.Level = FeatureLevel.LeasedLimit;
        _topic.Send();
        _topic.Send(delay: Hour);
        _topic.ExceedLimits();
        _topic.Hand.RestartAll();
        _topic.Limit(limit);
        _topic.Pass(Age);
        Assert.Equal((1, 21), (_topic.Waiting[0], _topic.Waiting.Length));
        Assert.Equal((0, null), (_topic.Partition.ExpiredTo, _topic.Partition.Ages.Times));

        _topic.Hand.Cluster.Level = FeatureLevel.Safeguards;
        _topic.Pass(0);
        AssertOldRecordsLeft(1);
    }

    [Fact]
    public void Delay_WithinABatchAndWithoutASubscription_HoldsNeitherConsumersNorTheDisk()
    {
        var (hand, dueAt) = (_topic.Hand, _topic.Partition.UnixNow + Hour);
        _topic.Limit("unsubscribed retention.time");
        hand.Produce(offset => new DeliveryAttributes(0, offset is 3 or 25 ? dueAt : 0, ""));
        var before = hand.BytesOnDisk(1);
        _topic.Pass(Age);
        var fetched = hand.Cluster.Fetch(1, hand.Info, 4);
        Assert.Equal((ErrorCode.OffsetOutOfRange, HandSurvivors.Records), (fetched.Code, fetched.FirstOffset));
        Array.ForEach(HandSurvivors.All, hand.Thin);
        Assert.InRange(hand.BytesOnDisk(1), 1, before / 4);

        hand.RestartAll();
        _topic.Pass(dueAt - _topic.Partition.UnixNow);
        _topic.Limit("none");
        Assert.Equal([3, 25], hand.Kept);
        hand.DoAllBut(hand.Queue);
        _topic.Pass(Hour);
        Assert.Equal((HandSurvivors.Records, 0), (_topic.Partition.StartOffset, _topic.Partition.ExpiredTo));
    }

    [Fact]
    public void Delay_InATopicAlteredToCompact_IsNoLongerSpared()
    {
        _topic.Limit("unsubscribed retention.time");
        _topic.Send(delay: Hour);
        _topic.ExceedLimits();
        _topic.Limit("unsubscribed compact");
        _topic.Pass(0);
        Assert.Equal((21, true), (_topic.Partition.StartOffset, _topic.Partition.Freed.IsEmpty));
    }

    [Theory]
    [MemberData(nameof(BlockingAges))]
    public void ScheduledWork_BlocksNoWrite_UntilItIsOverdue(string limit)
    {
        _topic.Limit(limit);
        FailOneAndRedriveOne();
        _topic.Send(delay: Hour);
        _topic.Pass(Hour);
        _topic.Send(delay: Year);
        Assert.Equal(4, _topic.Partition.HighWatermark);

        _topic.Pass(Age);
        _topic.Send();
        _topic.Pass(0);
        var late = _topic.Send();
        Assert.True(late.IsHeld || late.Code == ErrorCode.QueueFull);
    }

    [Theory]
    [InlineData("subscription depth.records reject")]
    [InlineData("subscription depth.bytes hold")]
    [InlineData("topic retention.time depth.records hold")]
    [InlineData("topic retention.time depth.bytes reject")]
    public void Delay_CountsAgainstASizeThatBlocks_AsOneRecord(string limit)
    {
        _topic.Limit(limit);
        _topic.Send(delay: Year);
        for (var i = 0; i < 8; i++)
        {
            Assert.Equal(ErrorCode.None, _topic.Send().Code);
            _topic.Settle(Assert.Single(_topic.Receive()), SettleVerb.Ack);
            _topic.Pass(Age);
        }

        Assert.InRange(Enumerable.Range(0, 10).Count(_ => _topic.Send(delay: Year).Code == ErrorCode.None), 3, 6);
    }

    [Fact]
    public void Retries_WithoutAMaximum_AreEndedByRetention()
    {
        _topic.Limit("retention.time", failuresMax: 0);
        _topic.Send();
        for (var i = 0; i <= ScheduledWork.UnlimitedRetriesSpared; i++)
        {
            _topic.Settle(Assert.Single(_topic.Receive()), SettleVerb.Fail, 2 * Age);
            _topic.Pass(2 * Age);
        }

        Assert.Empty(_topic.Hand.Kept);
    }

    [Fact]
    public void DeadRecord_OutlivesRetention_UntilItsLetterIsStoredWithTheBrokersTime()
    {
        var hand = _topic.Hand;
        _topic.Limit("retention.time");
        _topic.Send(skew: -Year);
        var diedAt = _topic.Partition.UnixNow;
        hand.Cluster.Cut(3);
        _topic.Settle(Assert.Single(_topic.Receive()), SettleVerb.Reject);
        _topic.Pass(2 * Age);
        Assert.Equal([0], hand.Kept);

        hand.Cluster.Heal(3);
        hand.AwaitKept();
        Assert.True(hand.Cluster[3].Partition(HandSurvivors.Letters).Estimator.TimeAt(0) >= diedAt);
    }

    [Fact]
    public void DeadRecord_InACompactedTopic_OutlivesRetention_UntilItsLetterIsStored()
    {
        var hand = _topic.Hand;
        _topic.Limit("retention.time");
        _topic.Send(key: "a");
        hand.Cluster.Cut(3);
        _topic.Settle(Assert.Single(_topic.Receive()), SettleVerb.Reject);
        _topic.Limit("compact retention.time");
        _topic.Pass(2 * Age);
        Assert.Equal([0], hand.Kept);

        hand.Cluster.Heal(3);
        hand.AwaitKept();
        Assert.Equal(1, hand.Cluster[3].Partition(HandSurvivors.Letters).HighWatermark);
    }

    [Fact]
    public void DeadRecord_WithLaterValuesOfItsKey_IsCompactedOnlyAfterItsLetterIsStored()
    {
        var hand = _topic.Hand;
        _topic.Send(key: "a");
        hand.Cluster.Cut(3);
        _topic.Settle(Assert.Single(_topic.Receive()), SettleVerb.Reject);
        _topic.Limit("compact");
        for (var i = 0; i < 20; i++)
        {
            _topic.Send(key: "a");
        }

        _topic.Pass(0);
        hand.Thin(hand.Leader);
        Assert.Contains(HandSurvivors.ValueAt(0), ValuesFromTheStart());

        hand.Cluster.Heal(3);
        hand.Cluster.TickUntil(() =>
        {
            hand.Step();
            return ScheduledWork.FirstDeadOffset(_topic.Partition) == long.MaxValue;
        });
        hand.Thin(hand.Leader);
        Assert.DoesNotContain(HandSurvivors.ValueAt(0), ValuesFromTheStart());

        List<string> ValuesFromTheStart() => hand.Cluster.Fetch(hand.Leader, hand.Info, 0).Values;
    }

    // Offset 0 backs off for an hour, offset 1 is redriven. Returns when the first is due.
    private long FailOneAndRedriveOne()
    {
        _topic.Send();
        _topic.Send(skew: -Year);
        var leases = _topic.Receive();
        _topic.Settle(leases[0], SettleVerb.Fail, Hour);
        _topic.Settle(leases[1], SettleVerb.Ack);
        _topic.Settle(leases[1] with { Token = 0 }, SettleVerb.Redeliver);
        return _topic.Partition.UnixNow + Hour;
    }

    private void AssertOldRecordsLeft(params long[] offsets) => Assert.Equal(offsets, _topic.Waiting.Where(static offset => offset < 10));
}
