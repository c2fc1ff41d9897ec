using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues.Pending;
using ClusterLog.Raft;
using ClusterLog.Testing;

namespace ClusterLog.Broker.Tests.State.Queues.Pending;

public sealed class PendingSetTests
{
    // The queue, without runs or records aside; 3 records read; consumer "a" with offsets 0 and 2; one receipt.
    private const string Golden = "91" + "96070300" + "90" + "90" + "93" + "03"
        + "91" + "93a161cd03e8" + "91" + "98" + "0001cd03e801" + "01010001"
        + "91" + "9405cd03e80190";

    private readonly PendingTable _real = new();

    [Fact]
    public void Write_OfASet_IsGolden()
    {
        _real.Apply(_real.Deliver(0, "a", 3));
        _real.Apply(_real.Ack(5, 1));

        Assert.Equal(Golden, QueueTableHex.Of(_real.Table));
    }

    [Fact]
    public void Read_OfMutatedBytes_FailsOrGivesAConsistentSet()
    {
        foreach (var bytes in new WireSamples(1).Mutations(Convert.FromHexString(Golden), count: 2_000))
        {
            var table = QueueTableHex.Read(Convert.ToHexString(bytes), 0, out var error);
            foreach (var pending in error is null ? table.Queues.Select(static queue => queue.Pending) : [])
            {
                Assert.Equal(pending?.Count, pending?.Holders.Sum(static holder => holder.Count));
                QueueTableHex.Read(QueueTableHex.Of(table), 0, out error);
                Assert.Null(error);
            }
        }
    }

    [Fact]
    public void Read_OfTwoHoldersOfOneRecord_Fails()
    {
        const string Holders = "92" + "93a16101919400010101" + "93a16201919400010101";

        QueueTableHex.Read("9196070300909093ff" + Holders + "90", 0, out var error);

        Assert.Contains("do not overlap", error, StringComparison.Ordinal);
    }

    [Fact]
    public void Restart_WithManySingleRecords_TakesAFewBytesForEach()
    {
        _real.Bounds = new(0, 10_000);
        for (var i = 0; i < 10_000; i++, _real.Now++)
        {
            _real.Apply(_real.Deliver(0, $"c{i % 2}", 1));
        }

        _real.Restart();

        Assert.Equal(10_000, _real.Pending.Within(0).Count());
        Assert.InRange(QueueTableHex.Of(_real.Table).Length / 2, 40_000, 41_000);
    }

    [Fact]
    public void Touch_OfAFullTable_EvictsAnEmptyConsumerOrInheritsRecords()
    {
        _real.Budget = _real.Budget with { ConsumersMax = 2 };
        foreach (var consumer in new[] { "a", "b", "c", "d" })
        {
            _real.Now++;
            _real.Apply(_real.Deliver(0, consumer, 1));
            _real.Apply(_real.Ack(0, 1));
            Assert.Equal(consumer != "d", _real.Pending.FindHolder("a") is not null);
        }

        Assert.Equal([("c", 1L), ("d", 2L)], _real.Pending.Holders.Select(static one => (one.Name, one.Count)));
    }

    [Fact]
    public void Receipts_BeyondTheirWeightOrAge_AreForgotten()
    {
        _real.Budget = _real.Budget with { ReceiptsMax = 2 };
        _real.Apply(_real.Deliver(0, "a", 4));
        Assert.All([1, 2, 3], request => Assert.Equal("1 ", _real.Apply(_real.Ack(request, request))));
        Assert.Equal(("1 ", "0 "), (_real.Apply(_real.Ack(2, 2)), _real.Apply(_real.Ack(1, 1))));

        _real.Now += 120_001;
        _real.Apply(_real.Ack(4, 0));

        Assert.Equal(4, Assert.Single(_real.Pending.Receipts.OldestFirst).RequestId);
    }

    [Fact]
    public void Budget_BesideASubscriptionThatHoldsEverything_KeepsItsShare()
    {
        _real.Bounds = new(0, 1_000);
        var other = new SubscriptionInfo("s", "t", new LogIndex(8), 0, 0, [], SubscriptionSettings.Default);
        _real.Apply(_real.Deliver(0, "a", 300));
        Assert.Equal(700, PendingBudget.Of(_real.Table, other, partitionMax: 100, share: 50).RecordsMax);

        _real.Apply(_real.Deliver(0, "a", 700));

        Assert.Equal(50, PendingBudget.Of(_real.Table, other, partitionMax: 100, share: 50).RecordsMax);
    }

    [Fact]
    public void Free_AroundAPendingRecord_KeepsItUntilItExpires()
    {
        _real.Apply(_real.Deliver(0, "a", 3));
        _real.Apply(_real.Ack(0, 0, 2));

        _real.Table.Free([(0, 3)], _real.Bounds);

        Assert.Equal([(0L, 1L), (2L, 3L)], _real.Table.Freed.Ranges);
        Assert.Equal(1, _real.Queue.LowWatermark);
        _real.Table.Expire(LogIndex.Zero, [(1, 2)]);
        Assert.Equal((3, 1), (_real.Queue.LowWatermark, _real.Pending.Count));
    }
}
