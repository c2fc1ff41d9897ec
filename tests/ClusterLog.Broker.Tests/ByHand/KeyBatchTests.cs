using ClusterLog.Broker.State.Queues.Sorting;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>Which records a receive with key batches gets when keys are interleaved.</summary>
public sealed class KeyBatchTests : IDisposable
{
    private readonly DispatchRig _rig = new(settings: HandQueue.Subscription.Settings with { IsByKey = true });

    public void Dispose() => _rig.Dispose();

    [Fact]
    public void Receive_FillsFromOneKey_AndLeavesTheOthersToOtherConsumers()
    {
        _rig.Produce(40, keyOf: static i => $"key {i % 4}");

        for (var key = 0L; key < 4; key++)
        {
            Assert.Equal(Enumerable.Range(0, 10).Select(i => key + (4 * i)), Receive(10));
        }
    }

    [Fact]
    public void Receive_WithRoomLeft_GoesOnToTheKeyOfTheNextOldestRecord()
    {
        Produce("abcbcabb");

        Assert.Equal([0, 1, 3, 5], Receive(4));
        Assert.Equal([2, 4], Receive(4));
        Assert.Empty(Receive(4));
    }

    [Fact]
    public void Receive_AfterAnAck_StartsAtTheOldestRecord_SoABusyKeyStarvesNoOther()
    {
        Produce("abaaaaab");
        foreach (var expected in new long[][] { [0, 2], [1, 7], [3, 4], [5, 6] })
        {
            var received = _rig.Receive(2, keyBatches: true);
            Assert.Equal(expected, DispatchRig.Offsets(received));
            _rig.Settle(received, SettleVerb.Ack);
        }
    }

    [Fact]
    public void Receive_OfAKeyThatWasHeld_FillsFromItsWaitingRecords()
    {
        Produce("aaaa");
        var first = _rig.Receive(1);
        Assert.Empty(Receive(3));
        Produce("baba");
        _rig.Sort();
        _rig.Settle(first, SettleVerb.Ack);

        Assert.Equal([1, 2, 3, 5, 7], Receive(5));
        Assert.Equal([4, 6], Receive(5));
    }

    [Fact]
    public void Receive_RecordsWithoutAKey_KeepTheirTurn()
    {
        _rig.Produce(1);
        Produce("a");
        _rig.Produce(2);
        Produce("a");

        Assert.Equal([0, 1, 4], Receive(3));
        Assert.Equal([2, 3], Receive(3));
    }

    [Fact]
    public void Receive_OfAQueueInPriorityOrder_TakesTheMostUrgent()
    {
        using var rig = new DispatchRig();
        rig.Produce(2, keyOf: static _ => "a");
        rig.Produce(2, new DeliveryAttributes(5, NotBefore: 0, ""), static i => $"key {i}");

        Assert.Equal([2, 3], DispatchRig.Offsets(rig.Receive(2, keyBatches: true)));
    }

    [Theory]
    [InlineData(Backlog.LookAheadMax + 1, Backlog.LookAheadMax + 1)]
    [InlineData(Backlog.LookAheadMax + 2, 1)]
    public void Receive_LooksAheadOnlySoFar(int keys, long second)
    {
        _rig.Produce(keys + 1, keyOf: i => $"key {i % keys}");

        Assert.Equal([0, second], Receive(2));
    }

    [Fact]
    public void Receive_WithoutKeyBatches_TakesTheFirstRecordOfEachKey()
    {
        Produce("abacab");

        Assert.Equal([0, 1, 3], DispatchRig.Offsets(_rig.Receive(10)));
    }

    private void Produce(string keys) => _rig.Produce(keys.Length, keyOf: i => $"key {keys[i]}");

    private long[] Receive(int room) => DispatchRig.Offsets(_rig.Receive(room, keyBatches: true));
}
