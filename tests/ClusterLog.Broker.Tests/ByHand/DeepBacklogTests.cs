using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Queues.Rescheduling;
using ClusterLog.Raft;
using ClusterLog.Storage.Encryption;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>What a deep backlog with priorities and delays reads, and how its delayed records are counted.</summary>
public sealed class DeepBacklogTests
{
    private const int Records = DeepBacklogRig.Records;
    private const int HourMs = 3_600_000;

    [Theory]
    [InlineData(3, 0)]
    [InlineData(32, 0)]
    [InlineData(1, 100)]
    [InlineData(32, 20)]
    public void Drain_OfRandomRecords_ReadsAtMostThreeTimesTheirSize(int priorities, int delayedPercent)
    {
        using var rig = new DeepBacklogRig();
        rig.Produce(priorities, delayedPercent);
        rig.Drain();
        Assert.InRange(rig.BytesRead, 2 * rig.StoredBytes, 3 * rig.StoredBytes);
        rig.TickUntil(() => rig.SpillFiles(1).Length == 0);
    }

    [Fact]
    public void Drain_AfterALeaderChange_ReadsAtMostThreeTimesTheSize()
    {
        using var rig = new DeepBacklogRig();
        rig.Produce(priorities: 32, delayedPercent: 20, delayMsMin: 5_000, records: Records / 2);
        rig.Drain(left: rig.Waiting - 100);
        rig.Produce(priorities: 32, delayedPercent: 20, delayMsMin: 5_000, records: Records / 2);
        Assert.NotEmpty(rig.SpillFiles(1));
        rig.ChangeLeader();

        var before = rig.BytesRead;
        rig.Drain();
        Assert.InRange(rig.BytesRead - before, rig.StoredBytes, 3 * rig.StoredBytes);
        rig.TickUntil(() => rig.SpillFiles(1).Length == 0);
    }

    [Theory]
    [InlineData("no room")]
    [InlineData("failing writes")]
    [InlineData("no memory")]
    [InlineData("shallow")]
    public void Drain_WithoutASpill_ReadsTheLog(string reason)
    {
        using var rig = new DeepBacklogRig(
            spillBytesMin: reason == "shallow" ? 1 << 20 : 0, indexBytesMax: reason == "no memory" ? 0 : 1 << 20);
        rig.SpareBytes = reason == "no room" ? 0 : long.MaxValue;
        rig.Disk.FailsWrites = reason == "failing writes";
        rig.Produce(priorities: 32, delayedPercent: 20, records: 1_000);
        rig.Drain(left: 500);
        Assert.Empty(rig.SpillFiles(1));
        rig.Drain();
    }

    [Fact]
    public void Spill_WhenTheDiskFillsUp_IsDeleted()
    {
        using var rig = Sorted();
        rig.SpareBytes = 0;
        rig.TickUntil(() => rig.SpillFiles(1).Length == 0);
        rig.Drain();
    }

    [Theory]
    [InlineData("flipped")]
    [InlineData("zeroed")]
    [InlineData("shifted")]
    [InlineData("cut")]
    public void Spill_ThatIsCorrupt_IsDeletedAndNeverServed(string damage)
    {
        using var rig = Sorted();
        var path = Assert.Single(rig.SpillFiles(1));
        var bytes = File.ReadAllBytes(path);
        bytes[^20] ^= 1;
        File.WriteAllBytes(path, damage switch
        {
            "zeroed" => new byte[bytes.Length],
            "cut" => bytes[..(bytes.Length / 2)],

            // By one whole record, so that another intact one is in its place.
            "shifted" => bytes[(7 + bytes[4])..],
            _ => bytes,
        });
        rig.Drain();
        Assert.False(File.Exists(path));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Spill_Written_HidesValuesIfEncrypted(bool isEncrypted)
    {
        using var rig = Sorted(isEncrypted ? new DataCipher([EncryptionKey.Generate()]) : null);
        var path = Assert.Single(rig.SpillFiles(1));
        Assert.Equal(!isEncrypted, File.ReadAllBytes(path).AsSpan().IndexOf("value-"u8) >= 0);
        rig.Drain();
        Assert.True(File.Exists(path), "It was not found corrupt.");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(1_000)]
    [InlineData(20_000)]
    public void Read_OfMoreSpilledRecordsThanFit_ReturnsTheRestAsSurplus(int bytesMax)
    {
        using var rig = Sorted();
        var leases = rig.Receive(500);
        var before = rig.BytesRead;
        var read = rig.Read(leases, bytesMax);
        Assert.NotEmpty(read.Leases);
        Assert.NotEmpty(read.Surplus);
        Assert.Equal(DeepBacklogRig.OffsetsOf(leases), DeepBacklogRig.OffsetsOf([.. read.Leases, .. read.Surplus]));
        Assert.InRange(read.SizeBytes, 1, Math.Max(bytesMax, 200));
        Assert.InRange(rig.BytesRead - before, 1, Math.Max(bytesMax, 200));
    }

    [Fact]
    public void Read_OfABatchThatIsPartlySpilled_ReturnsItOnce()
    {
        // Too few are ready to be spilled, but enough are delayed.
        using var rig = new DeepBacklogRig(spillBytesMin: 200_000);
        rig.Produce(priorities: 1, delayedPercent: 50, delayMsMin: 6_000, records: 1_000);
        rig.Inspect();
        Assert.NotEmpty(rig.SpillFiles(1));
        rig.Tick(70);
        rig.Drain();
    }

    [Fact]
    public void Count_WithoutWorkers_IsUnknownUntilInspected_AlsoAfterALeaderChange()
    {
        using var rig = new DeepBacklogRig();
        rig.Produce(priorities: 32, delayedPercent: 50, HourMs);
        var delayed = rig.Produced.Count(static record => record.NotBefore > 0);
        for (var leader = 0; leader < 2; leader++)
        {
            Assert.Equal((Records, 0, Records), CountOf(rig));
            rig.Inspect();
            Assert.Equal((Records - delayed, delayed, 0), CountOf(rig));
            if (leader == 0)
            {
                rig.ChangeLeader();
            }
        }
    }

    [Fact]
    public void Count_WhenRecordsInTheTimetableFallDue_IsMarkedUntilTheyAreLoaded()
    {
        using var rig = new DeepBacklogRig();
        rig.Produce(priorities: 1, delayedPercent: 100);
        rig.Inspect();
        Assert.Equal((0, Records, 0), CountOf(rig));

        rig.Tick(10);
        var delayed = rig.Produced.Count(record => record.NotBefore > rig.UnixNow);
        var stale = CountOf(rig);
        Assert.InRange(stale.Delayed - delayed, 1, stale.Uninspected);
        rig.Inspect();
        Assert.Equal((Records - delayed, delayed, 0), CountOf(rig));
    }

    [Fact]
    public void Count_AfterRecordsInTheTimetableWereDiscarded_LeavesThemOut()
    {
        using var rig = new DeepBacklogRig();
        rig.Produce(priorities: 1, delayedPercent: 50, HourMs);
        rig.Inspect();
        var subscription = HandQueue.Subscription;
        var change = new DiscardChange(subscription.Id, [(0, 1_000)], DiscardReason.Purged, DeadLetters: false);
        var work = new DiscardWork(rig.Info, subscription, change) { DeadlineMilliseconds = long.MaxValue };
        rig.Cluster[1].Post(rig.Info.Group, work);
        rig.Cluster.Settle();

        var delayed = rig.Produced.Skip(1_000).Count(static record => record.NotBefore > 0);
        Assert.Equal((Records - 1_000 - delayed, delayed, 0), CountOf(rig));
    }

    [Fact]
    public void Count_AfterRecordsInTheTimetableWereCancelledOrPostponed_IsExact()
    {
        using var rig = new DeepBacklogRig();
        rig.Produce(priorities: 1, delayedPercent: 100);
        rig.Inspect();
        var latest = Enumerable.Range(0, Records).OrderByDescending(offset => rig.Produced[offset].NotBefore).ToList();
        foreach (var (offset, dueAt) in new[] { (latest[0], 0), (latest[1], rig.UnixNow + HourMs) })
        {
            var change = new DelayChange(LogIndex.Zero, offset, dueAt, rig.Produced[offset].NotBefore, 0, 0, []);
            var work = new DelayWork(rig.Info, change) { DeadlineMilliseconds = long.MaxValue };
            rig.Cluster[1].Post(rig.Info.Group, work);
        }

        rig.Cluster.Settle();
        Assert.Equal((0, Records - 1, 0), CountOf(rig));
        rig.Tick(30);
        rig.Inspect();
        Assert.Equal((Records - 2, 1, 0), CountOf(rig));
    }

    private static (long Ready, long Delayed, long Uninspected) CountOf(DeepBacklogRig rig)
    {
        var count = rig.Queues.EstimateOf(HandQueue.Subscription);
        return (count.Ready, count.Delayed, rig.Queues.UninspectedOf(HandQueue.Subscription));
    }

    private static DeepBacklogRig Sorted(DataCipher? cipher = null)
    {
        var rig = new DeepBacklogRig();
        rig.Disk.Cipher = cipher;
        rig.Produce(priorities: 32, delayedPercent: 0, records: 1_000);
        Assert.Empty(rig.Receive(1));
        Assert.NotEmpty(rig.SpillFiles(1));
        return rig;
    }
}
