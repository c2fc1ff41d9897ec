using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Broker.Tests.State.Retention;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>Counts and depth limits of a subscribed partition that transactions write to.</summary>
public sealed class RecordCountTests : IDisposable
{
    private readonly TimedTopic _topic = new();
    private long _producer;

    public RecordCountTests() => Hand.Cluster.Level = FeatureLevel.QueueModel;

    private HandSurvivors Hand => _topic.Hand;

    private Partition Partition => _topic.Partition;

    private QueueCount Count => Partition.Queues.EstimateOf(Hand.Info.Subscriptions[0]);

    public void Dispose() => _topic.Dispose();

    [Fact]
    public void Count_AfterALeaderChangeAndARestart_LeavesOutMarkersAndUncommittedRecords()
    {
        Write(true, false, true, true, false, null);
        Assert.Equal(3, Count.Ready);

        Hand.Lead(new ReplicaId(2));
        Assert.Equal(3, Count.Ready);

        Array.ForEach(HandSurvivors.All, id => Hand.Cluster[id].Replica(Hand.Info.Group).SaveCheckpoint());
        Hand.RestartAll();
        Hand.Step();
        Assert.Equal(3, Count.Ready);
        Assert.Equal(new WaitingRecords(2, 4), Partition.Records.Find(1, Partition.StableOffset));
    }

    [Fact]
    public void Capture_BelowTheFeatureLevel_HasNoNewFieldAndStillLeavesOutAbortedRecords()
    {
        Hand.Cluster.Level = FeatureLevel.Resilience;
        Write(false, false);
        Assert.Null(PartitionStateCodec.Decode(Partition.Capture()).Empty);
        Assert.Equal(0, Count.Ready);

        Hand.Cluster.Level = FeatureLevel.QueueModel;
        Write(true);
        Assert.Equal(1, Count.Ready);
    }

    [Theory]
    [InlineData("subscription")]
    [InlineData("topic")]
    public void Produce_DepthLimitOfFiveThatRejects_AdmitsFiveRecords(string owner)
    {
        _topic.Limit($"{owner} depth.records reject");
        Write(true, false, true, true, false, true);

        Assert.Equal([ErrorCode.None, ErrorCode.QueueFull], new[] { _topic.Send().Code, _topic.Send().Code });
    }

    [Theory]
    [InlineData("subscription")]
    [InlineData("topic")]
    public void DropOldest_DepthLimitOfFive_KeepsFiveRecords(string owner)
    {
        _topic.Limit($"{owner} depth.records");
        Write(true, true, false, true, true, true, false, true, true);
        _topic.Pass(TimedTopic.Second);

        Assert.Equal([6, 8, 10, 14, 16], _topic.Receive().Select(static lease => lease.First));
    }

    [Theory]
    [InlineData("subscription")]
    [InlineData("topic")]
    public void Produce_OnlyOldAbortedRecords_PassesAnAgeLimit(string owner)
    {
        _topic.Limit($"{owner} depth.age reject");
        Write(false);
        _topic.Pass(2 * TimedTopic.Age);

        Assert.Equal(ErrorCode.None, _topic.Send().Code);
    }

    [Fact]
    public void Count_MarkersThatAreAlsoFreed_SubtractsThemOnce()
    {
        Write(true, true, false, true, true);
        Partition.Queues.Table.Freed = new FreedOffsets([(1, 5), (7, 8)]);

        long[] records = [0, 6, 8];
        for (var first = 0; first <= 10; first++)
        {
            for (var end = first; end <= 10; end++)
            {
                Assert.Equal(records.Count(at => at >= first && at < end), Partition.Records.Count(first, end));
            }
        }
    }

    [Fact]
    public void Count_RetryAndLeaseThatBecomeDue_MovesThemToReady()
    {
        Write(true, true);
        _topic.Settle(_topic.Receive()[0], SettleVerb.Release, delay: TimedTopic.Hour);
        AssertStates(ready: 0, retrying: 1, inFlight: 1);

        _topic.Pass(2 * TimedTopic.Hour);

        AssertStates(ready: 2, retrying: 0, inFlight: 0);
    }

    [Theory]
    [InlineData("filtered")]
    [InlineData("trimmed")]
    [InlineData("expired")]
    [InlineData("shed")]
    [InlineData("shed below")]
    public void Counters_QueuePassesThreeRecordsAndFiveOtherOffsets_CountThree(string how)
    {
        Write(true, false, true, true);
        var queue = new PartitionQueue(new LogIndex(99), 0) { Records = Partition.Queues.Table.Records };
        var end = Partition.HighWatermark;
        Assert.Equal(8, end);

        Action pass = how switch
        {
            "filtered" => () => queue.Sort(new SortChange(queue.Subscription, 0, end, []), end),
            "trimmed" => () => queue.TrimTo(end),
            "expired" => () => queue.Expire(0, end),
            "shed" => () => queue.Shed(0, end),
            _ => () => queue.Shed(new ShedChange(queue.Subscription, end, WaitingMax: 0), end),
        };
        pass();

        var expected = how switch
        {
            "filtered" => new QueueCounts(Filtered: 3),
            "trimmed" or "expired" => new QueueCounts(Trimmed: 3),
            _ => new QueueCounts(Shed: 3),
        };
        Assert.Equal(expected, queue.TakeCounts());
    }

    private void AssertStates(long ready, long retrying, long inFlight)
    {
        Assert.Equal((ready, retrying, inFlight), (Count.Ready, Count.Retrying, Count.InFlight));
        Assert.Equal(
            (ready, retrying, inFlight),
            (Peek(WorkState.Ready), Peek(WorkState.Retrying), Peek(WorkState.InFlight)));

        long Peek(WorkState state) =>
            Partition.Queues.Peek(Hand.Info.Subscriptions[0], state, 10).Sum(static run => run.Count);
    }

    /// <summary>Runs transactions of one record each. Each commits, aborts, or stays open (null).</summary>
    private void Write(params bool?[] outcomes)
    {
        foreach (var commits in outcomes)
        {
            Send(new ParticipantCommand(new(++_producer, 0), 1, IsCommitted: null));
            var batch = RawFrames.Batch(_producer, 0, 0, HandSurvivors.ValueAt(Partition.HighWatermark));
            Assert.Equal(
                ErrorCode.None, Hand.Cluster.Produce(Hand.Leader, Hand.Info, batch, isTransactional: true).Code);
            if (commits is not null)
            {
                Send(new ParticipantCommand(new(_producer, 0), 1, commits));
            }
        }
    }

    private void Send(ParticipantCommand command)
    {
        var work = new TransactionWork<ParticipantCommand>(Hand.Info.Group, command)
        {
            DeadlineMilliseconds = long.MaxValue,
        };
        Hand.Cluster[Hand.Leader].Post(Hand.Info.Group, work);
        Hand.Cluster.TickUntil(() => work.IsAnswered);
    }
}
