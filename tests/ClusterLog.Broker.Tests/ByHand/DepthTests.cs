using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>What a partition does when as many records wait as may.</summary>
public sealed class DepthTests : IDisposable
{
    // What is in memory still has its time to the batch.
    private readonly HandCluster _cluster = new() { TailBytesMax = 1 << 20 };
    private PartitionInfo _info = null!;
    private HandQueue _queue = null!;
    private int _sequence;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Reject_WhileTheQueueIsFull_RefusesAndStoresNothing()
    {
        Start(new DepthLimits { Records = 2 });
        Assert.Equal([ErrorCode.None, ErrorCode.None], Produce(2));
        Assert.Equal(ErrorCode.QueueFull, Produce());
        Assert.Equal(2, HighWatermark);

        // A worker has one: it waits no more, done or not.
        var lease = Assert.Single(_queue.Receive(1).Leases);
        Assert.Equal(ErrorCode.None, Produce());
        Assert.Equal(ErrorCode.QueueFull, Produce());
        _queue.Settle(1, HandQueue.Item(lease, SettleVerb.Release));
        Assert.Equal(ErrorCode.QueueFull, Produce());
    }

    [Fact]
    public void Reject_OfARetryOfWhatIsStored_TellsItsOffset()
    {
        Start(new DepthLimits { Records = 1 });
        Assert.Equal(ErrorCode.None, _cluster.Produce(1, _info, 7, 0, "a").Code);
        var again = _cluster.Produce(1, _info, 7, 0, "a");
        Assert.Equal((ErrorCode.None, 0L, true), (again.Code, again.Offset, again.IsDuplicate));
    }

    [Fact]
    public void Reject_CountsWhatIsNotCommittedYet()
    {
        Start(new DepthLimits { Records = 1 });
        _cluster.Cut(2);
        _cluster.Cut(3);
        var first = _cluster.Produce(1, _info, 7, 0, "a");
        Assert.Equal(ErrorCode.QueueFull, _cluster.Produce(1, _info, 8, 0, "b").Code);
        Assert.Null(first.Code);
        _cluster.Heal(2);
        _cluster.TickUntil(() => first.Code is not null);
        Assert.Equal((ErrorCode.None, 1L), (first.Code, HighWatermark));
    }

    [Fact]
    public void Hold_UntilThereIsRoom_KeepsTheOrderOfAPipeline()
    {
        Start(new DepthLimits { Records = 1, Overflow = Overflow.Hold });
        var replies = Enumerable.Range(0, 4).Select(i => _cluster.Produce(1, _info, 7, i, $"{i}")).ToArray();
        Assert.Equal([ErrorCode.None, null, null, null], replies.Select(static reply => reply.Code));
        Assert.Equal(3, replies.Count(static reply => reply.IsHeld));
        for (var i = 0; i < 4; i++)
        {
            Assert.Equal(i, Assert.Single(_queue.Receive(1).Leases).First);
        }

        Assert.Equal([0L, 1, 2, 3], replies.Select(static reply => reply.Offset));
        Assert.Equal(0, ((MachineServices)_cluster[1].Shard.Services).BytesHeld.Taken);
    }

    [Fact]
    public void Hold_OfBatchesWithoutSequences_KeepsTheirOrderToo()
    {
        Start(new DepthLimits { Records = 1, Overflow = Overflow.Hold });
        Produce();
        var replies = new[] { _cluster.Produce(1, _info, NextBatch()), _cluster.Produce(1, _info, NextBatch()) };
        var taken = _queue.BeginReceive(1);
        _cluster[1].Partition(_info).Follow(Limited(new DepthLimits { Records = 10, Overflow = Overflow.Hold }));
        var last = _cluster.Produce(1, _info, NextBatch());
        Assert.Equal(0, Assert.Single(HandQueue.AnswerOf(taken).Leases).First);
        Assert.Equal([1L, 2, 3], replies.Append(last).Select(static reply => reply.Offset));
    }

    [Fact]
    public void Hold_BeyondItsTime_RefusesWhatIsSurelyNotStored()
    {
        Start(new DepthLimits { Records = 1, Overflow = Overflow.Hold });
        Produce();
        var held = _cluster.Produce(1, _info, 7, 0, "a");
        _cluster.Tick(590);
        Assert.Null(held.Code);
        _cluster.Tick(20);
        Assert.Equal(ErrorCode.QueueFull, held.Code);
        _queue.Receive(1);
        Assert.Equal((1L, 0L), (HighWatermark, ((MachineServices)_cluster[1].Shard.Services).BytesHeld.Taken));
    }

    [Fact]
    public void Hold_WithoutMemoryForIt_Rejects()
    {
        Start(new DepthLimits { Records = 1, Overflow = Overflow.Hold });
        Produce();
        Assert.True(((MachineServices)_cluster[1].Shard.Services).BytesHeld.TryTake(64 << 20));
        Assert.Equal(ErrorCode.QueueFull, Produce());
    }

    [Fact]
    public void Hold_WhenAnotherReplicaLeads_SendsTheBatchThere()
    {
        Start(new DepthLimits { Records = 1, Overflow = Overflow.Hold });
        Produce();
        var held = _cluster.Produce(1, _info, 7, 0, "a");
        _cluster.Cut(1);
        _cluster.AwaitLeader(_info.Group);
        _cluster.Heal(1);
        _cluster.TickUntil(() => held.Code is not null);
        Assert.Equal(ErrorCode.NotLeader, held.Code);
    }

    [Fact]
    public void Hold_WhenTheLimitIsRaised_LetsTheBatchIn()
    {
        Start(new DepthLimits { Records = 1, Overflow = Overflow.Hold });
        Produce();
        var held = _cluster.Produce(1, _info, 7, 0, "a");
        _cluster[1].Partition(_info).Follow(Limited(new DepthLimits { Records = 2 }));
        _cluster.Tick();
        Assert.Equal((ErrorCode.None, 1L), (held.Code, held.Offset));
    }

    [Fact]
    public void DropOldest_AboveTheLimit_GivesUpWhatWaitsForLongest_OnEveryReplica()
    {
        Start(new DepthLimits { Records = 3, Overflow = Overflow.DropOldest });
        Produce(2);
        var lease = Assert.Single(_queue.Receive(1).Leases);
        Assert.All(Produce(5), static code => Assert.Equal(ErrorCode.None, code));
        _cluster.Tick();
        foreach (var id in new[] { 1, 2, 3 })
        {
            var queue = _cluster[id].Partition(_info).Queues.Table.Find(HandQueue.Subscription.Id)!;
            Assert.Equal((4, 0), (queue.Next, queue.LowWatermark));
        }

        // What a worker has is never taken from it.
        Assert.Equal([ErrorCode.None], _queue.Settle(1, HandQueue.Ack(lease)));
        Assert.Equal([4L, 5, 6], Enumerable.Range(0, 3).Select(_ => Assert.Single(_queue.Receive(1).Leases).First));
    }

    [Fact]
    public void DropOldest_ByAge_NeedsNobodyWhoAsks()
    {
        Start(new DepthLimits { AgeMs = 10_000, Overflow = Overflow.DropOldest });
        Produce(2);
        _cluster.Tick(60);
        Produce();
        Assert.Equal(3, Waiting);
        _cluster.TickUntil(() => Waiting == 1, ticksMax: 80);
        _cluster.TickUntil(() => Waiting == 0, ticksMax: 100);
        Assert.Equal(long.MaxValue, _cluster[1].Replica(_info.Group).DueAt);
    }

    [Fact]
    public void DropOldest_ByAge_BehindYoungerRecordsThatAreDone_GivesUpTheOldOnes()
    {
        // All is known by the indexes of segments, of which the first one has the youngest record.
        using var cluster = new HandCluster();
        var limits = new DepthLimits { AgeMs = 10_000, Overflow = Overflow.DropOldest };
        var info = HandQueue.Subscribed(HandCluster.Info(1), HandQueue.Subscription.Settings with { Depth = limits });
        var queue = new HandQueue(cluster, info);
        cluster.Start(1).Open(info);
        cluster.AwaitLeader(info.Group);
        for (var i = 0; i < 200; i++)
        {
            var time = cluster.Time.GetUtcNow() + TimeSpan.FromHours(i == 0 ? 1 : 0);
            Assert.Equal(ErrorCode.None, cluster.Produce(1, info, RawFrames.BatchAt(time, -1, -1, $"record {i}")).Code);
        }

        Assert.Equal([ErrorCode.None], queue.Settle(1, HandQueue.Ack(Assert.Single(queue.Receive(1, recordsMax: 100).Leases))));
        cluster.TickUntil(() => cluster[1].Partition(info).Queues.DoneTo == 200, ticksMax: 150);
    }

    [Fact]
    public void DropOldest_ByBytes_LeavesAboutSoMany()
    {
        Start(new DepthLimits { Bytes = 4_000, Overflow = Overflow.DropOldest });
        Produce(100);
        _cluster.Tick();
        Assert.InRange(_cluster[1].Partition(_info).Estimator.BytesOf(new WaitingRecords(Waiting, HighWatermark - Waiting)), 3_000, 4_500);
    }

    [Fact]
    public void Reject_ByAge_BeginsWhenTheOldestIsTooOld_AndEndsWhenAWorkerHasIt()
    {
        Start(new DepthLimits { AgeMs = 10_000 });
        Produce();
        _cluster.Tick(90);
        Assert.Equal(ErrorCode.None, Produce());
        _cluster.Tick(20);
        Assert.Equal(ErrorCode.QueueFull, Produce());
        _queue.Receive(1);
        Assert.Equal(ErrorCode.None, Produce());
    }

    [Fact]
    public void Reject_ByBytes_CountsWhatWaits()
    {
        Start(new DepthLimits { Bytes = 1_000 });
        var taken = 0;
        while (Produce() == ErrorCode.None)
        {
            taken++;
        }

        Assert.InRange(taken, 5, 12);
        _queue.Receive(1, recordsMax: taken);
        Assert.Equal(ErrorCode.None, Produce());
    }

    [Fact]
    public void Topic_ThatHoldsAsMuchAsItMay_RefusesUntilItIsTrimmed()
    {
        _info = HandCluster.Info(1, 2, 3) with { Config = new TopicConfig { Depth = new DepthLimits { Records = 2 } } };
        Open();
        Assert.Equal([ErrorCode.None, ErrorCode.None, ErrorCode.QueueFull], Produce(3));
        var trim = new TrimWork(_info, 1) { DeadlineMilliseconds = long.MaxValue };
        _cluster[1].Post(_info.Group, trim);
        _cluster.Settle();
        Assert.Equal([ErrorCode.None, ErrorCode.QueueFull], Produce(2));
    }

    [Fact]
    public void Backlog_TellsWhatWaits_HowFastItGrows_AndHowLongItTakes()
    {
        Start(DepthLimits.None);
        Assert.Equal(new ReportedBacklog("work", 0, -1, 0, 0), Read());
        for (var i = 0; i < 10; i++)
        {
            Produce(30);
            _queue.Receive(1, recordsMax: 10);
            _cluster.Tick(10);
            Read();
        }

        var backlog = Read();
        Assert.Equal(200, backlog.Records);
        Assert.InRange(backlog.GrowthPerSecond, 15, 25);
        Assert.InRange(backlog.DrainMs, 15_000, 25_000);
        Assert.InRange(backlog.OldestMs, 1, _cluster.Time.GetUtcNow().ToUnixTimeMilliseconds() - 5_000);

        ReportedBacklog Read() => _cluster[1].Partition(_info).Queues.ReadBacklog()!;
    }

    private long HighWatermark => _cluster[1].Partition(_info).HighWatermark;

    private long Waiting => _cluster[1].Partition(_info).Queues.WaitingOf(_info.Subscriptions[0], HighWatermark).Count;

    private static PartitionInfo Limited(DepthLimits limits) =>
        HandQueue.Subscribed(HandCluster.Info(1, 2, 3), HandQueue.Subscription.Settings with { Depth = limits });

    private void Start(DepthLimits limits)
    {
        _info = Limited(limits);
        _queue = new HandQueue(_cluster, _info);
        Open();
    }

    private void Open()
    {
        foreach (var id in new[] { 1, 2, 3 })
        {
            _cluster.Start(id).Open(_info);
        }

        _cluster.TickUntil(() => _cluster.AwaitLeader(_info.Group).Id == 1);
    }

    private ErrorCode? Produce() => Produce(1)[0];

    /// <summary>Sends so many records, a batch each, of a producer that does not repeat any.</summary>
    private ErrorCode?[] Produce(int count) =>
        [.. Enumerable.Range(0, count).Select(_ => _cluster.Produce(1, _info, NextBatch()).Code)];

    private byte[] NextBatch() => RawFrames.BatchAt(_cluster.Time.GetUtcNow(), -1, -1, $"record {_sequence++}");
}
