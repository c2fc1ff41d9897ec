using System.Buffers;
using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Queues;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.Tests.ByHand;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Broker.Tests.State.Retention;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Raft.Membership;
using ClusterLog.Replication.Foundation.Features;
using static ClusterLog.Broker.Tests.State.Retention.TimedTopic;

namespace ClusterLog.Broker.Tests.Controllers.Compaction;

/// <summary>Compaction lags, zero retention and turning compaction off, on three brokers with a manual clock.</summary>
public sealed class CleanupSettingsTests : IDisposable
{
    private static readonly TopicConfig Eager =
        new() { Cleanup = CleanupPolicy.Compact, SegmentMs = 1, CompactionDirtyRatio = 0 };

    private static readonly TopicConfig TurnedOff = new() { WasCompacted = true };

    private readonly TimedTopic _topic = new();

    private HandSurvivors Hand => _topic.Hand;

    public void Dispose() => _topic.Dispose();

    [Theory]
    [InlineData(-Year, 0)]
    [InlineData(Hour / 2, Hour / 2)]
    [InlineData(Year, Hour)]
    public void LagMin_YoungRecord_NeitherGoesNorSupersedes(long skew, long extra)
    {
        Configure(Eager with { CompactionLagMinMs = Hour });
        Send("a", "a");
        _topic.Pass(2 * Hour);
        _topic.Send(skew: skew, key: "a");
        _topic.Pass(10 * Second);
        Hand.RestartAll();
        _topic.Pass(Hour + extra - (60 * Second));
        Assert.All(HandSurvivors.All, broker => Assert.Equal([1, 2], Compact(broker)));

        _topic.Pass(120 * Second);
        Assert.All(HandSurvivors.All, broker => Assert.Equal([2], Compact(broker)));
    }

    [Fact]
    public void LagMin_OnAReplicaFromASnapshot_KeepsTheAges()
    {
        Configure(Eager with { CompactionLagMinMs = Hour });
        Send([.. Enumerable.Repeat("trimmed", 30)]);
        Hand.Cluster[1].Post(Hand.Info.Group, new TrimWork(Hand.Info, 30) { DeadlineMilliseconds = long.MaxValue });
        Send("a", "a");
        _topic.Pass(2 * Hour);
        _topic.Send(skew: -Year, key: "a");
        Send([.. Enumerable.Repeat("young", 12)]);
        Assert.True(Hand.Partition.Replica.Log.FirstIndex > new LogIndex(1));

        var added = new ReplicaId(4, 9);
        Hand.Open(Hand.Cluster.Start(4), added.Incarnation);
        Hand.Cluster.ChangeMembers(Hand.Leader, Hand.Info.Group, MemberChange.AddLearner(added));
        Hand.Cluster.TickUntil(() => Hand.Cluster[4].Partition(Hand.Info).HighWatermark == 45);
        Hand.Follow(Hand.Info with { Replicas = Hand.Info.Replicas.Add(added) });
        _topic.Pass(10 * Second);
        Assert.Equal(Enumerable.Range(31, 14).Select(static i => (long)i), Compact(4).Where(static i => i >= 30));

        _topic.Pass(2 * Hour);
        Assert.Equal([32, 44], Compact(4).Where(static i => i >= 30));
    }

    [Fact]
    public void CompactAndDelete_ExpiredRecords_LeaveAMergedSegment()
    {
        Configure(Eager with { Cleanup = CleanupPolicy.Compact | CleanupPolicy.Delete, RetentionMs = 24 * Hour });
        Send("a");
        Compact(1);
        _topic.Pass(20 * Hour);
        Send("b");
        Assert.Equal([0, 1], Compact(1));
        Assert.Contains(Hand.Segments(1), static file => Holds(file, 0) && Holds(file, 1));

        _topic.Pass(10 * Hour);
        _topic.Pass(2 * Hour);
        Assert.Equal(1, Hand.Partition.StartOffset);
        Assert.Equal([1], Compact(1));
        Assert.DoesNotContain(Hand.Segments(1), static file => Holds(file, 0));

        static bool Holds(FileInfo file, long offset) =>
            File.ReadAllText(file.FullName).Contains(HandSurvivors.ValueAt(offset), StringComparison.Ordinal);
    }

    [Fact]
    public void LagMax_IdlePartition_IsCompactedOnEveryReplicaInTime()
    {
        Configure(new() { Cleanup = CleanupPolicy.Compact, CompactionLagMaxMs = Hour });
        _topic.Send(skew: Year, key: "a");
        Send("a", "b");
        _topic.Pass(Hour / 2);
        Assert.Equal([0, 1, 2], Compact(1));

        _topic.Pass(Hour / 3);
        Assert.All(HandSurvivors.All, broker => Assert.Equal([1, 2], Compact(broker)));
    }

    [Fact]
    public void Compact_WithStaleMetadata_RemovesNothing()
    {
        Configure(Eager);
        Send("a", "a");
        Assert.Equal([0, 1], Compact(1, current: Hand.Info with { Config = TurnedOff }));
        Assert.Equal([1], Compact(1));
    }

    [Fact]
    public void Subscription_AfterCompaction_GetsWhatIsLeft()
    {
        CompactOnlyTheFirstBroker();

        var leases = _topic.Receive();
        Assert.Equal([1, 3], leases.Select(static lease => lease.First));
        Array.ForEach(leases, lease => _topic.Settle(lease, SettleVerb.Ack));
        Assert.Equal(4, _topic.Partition.Queues.DoneTo);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void Subscription_NewLeaderLacksRecords_DiscardsThem(int leasedBefore)
    {
        CompactOnlyTheFirstBroker();
        Hand.Lead(new ReplicaId(2));
        Assert.Equal(leasedBefore, Lease(leasedBefore).Sum(static lease => lease.Count));
        Hand.Lead(new ReplicaId(1));
        _topic.Pass(Hour);

        List<long> delivered = [];
        var undelivered = new UndeliveredLeases(Hand.Cluster[1], Hand.Cluster.Time, static _ => new Random(1));
        while (Lease(10) is { Count: > 0 } leases)
        {
            var asked = new SubscribedPartition(Hand.Info, Hand.Info.Subscriptions[0]);
            var read = undelivered.RemoveExpired(asked, new LeaseRead(BatchesOf(1), leases, []), default);
            foreach (var lease in read.Leases)
            {
                delivered.AddRange(Enumerable.Range(0, lease.Count).Select(i => lease.First + i));
                _topic.Settle(lease, SettleVerb.Ack);
            }

            Hand.Step();
        }

        Assert.Equal([1, 3], delivered.Order());
        Assert.Equal(4, _topic.Partition.Queues.DoneTo);
    }

    [Theory]
    [InlineData("retention.ms", "delete", 0)]
    [InlineData("retention.bytes", "delete", 0)]
    [InlineData("retention.ms", "", 2)]
    [InlineData("retention.bytes", "compact", 2)]
    public void Retention_Zero_DeletesEverythingIfThePolicyDeletes(string setting, string policy, int kept)
    {
        Configure(TopicConfigText.Parse([new(setting, "0"), new("cleanup.policy", policy)]));
        Send("a", "b");
        _topic.Pass(10 * Second);

        Assert.Equal(kept, Hand.Kept.Length);
        Assert.All(HandSurvivors.All, broker => Assert.Equal(kept > 0, Hand.BytesOnDisk(broker) > 1_000));
    }

    private void Configure(TopicConfig config) => Hand.Follow(Hand.Info with { Config = config, Subscriptions = [] });

    private void Send(params string[] keys)
    {
        Assert.All(keys, key => Assert.Equal(ErrorCode.None, _topic.Send(key: key).Code));
        _topic.Pass(10 * Second);
    }

    private void CompactOnlyTheFirstBroker()
    {
        Hand.Cluster.Level = FeatureLevel.KafkaTools;
        Configure(Eager);
        Send("a", "b", "a", "a");
        Assert.Equal([1, 3], Compact(1));
        Hand.Follow(HandQueue.Subscribed(Hand.Info with { Config = TurnedOff }));
    }

    // The first request may only have the log read.
    private IReadOnlyList<QueueLease> Lease(int recordsMax)
    {
        var leases = Hand.Queue.Receive(Hand.Leader, recordsMax: recordsMax).Leases;
        Hand.Step();
        return leases.Count > 0 ? leases : Hand.Queue.Receive(Hand.Leader, recordsMax: recordsMax).Leases;
    }

    /// <summary>Two rounds, of which the first may only seal. Returns the offsets in the broker's segments.</summary>
    private long[] Compact(int broker, PartitionInfo? current = null)
    {
        Hand.Thin(broker, current);
        Hand.Thin(broker, current);
        return [.. RawFrames.Records(BatchesOf(broker)).Select(static record => record.Offset)];
    }

    private List<ReadOnlySequence<byte>> BatchesOf(int broker)
    {
        var replica = Hand.Cluster[broker].Replica(Hand.Info.Group);
        var (first, log) = (replica.Log.FirstIndex, replica.Log.ColdView());
        List<LogEntry> entries = [];
        for (var next = first; next <= log.LastIndex; next = entries[^1].Index.Next)
        {
            entries.AddRange(log.ReadFromIndex(next, log.LastIndex, int.MaxValue));
        }

        var batches = entries.Where(static entry => entry.Kind == EntryKind.Data);
        return [.. batches.Select(static entry => new ReadOnlySequence<byte>(entry.Payload))];
    }
}
