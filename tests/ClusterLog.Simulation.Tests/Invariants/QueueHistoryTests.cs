using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Workload;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Tests.Invariants;

/// <summary>Every check finds the breach that it is there for, and sound work breaks none.</summary>
public sealed class QueueHistoryTests
{
    private static readonly QueueLease Lease = new(First: 10, Count: 2, Token: 7, Deliveries: 1, Failures: 0);

    /// <summary>What offsets 10 to 12 hold.</summary>
    private readonly Dictionary<long, WorkloadRecord> _records = new()
    {
        [10] = new(1, "a", default, null),
        [11] = new(2, "b", default, null),
        [12] = new(3, "a", default, null),
    };

    private QueueHistory _history = NewHistory(new SubscriptionSettings(), PlannedFilter.None);

    [Fact]
    public void Check_OfRecordsThatWentOneWayEach_IsContent()
    {
        Give(Lease);
        Settle(Lease with { Count = 1 }, SettleVerb.Ack);
        Settle(Lease with { First = 11, Count = 1 }, SettleVerb.Release);
        Give(new QueueLease(11, 2, 8, 2, 0), askedAt: 100);
        _history.Unsettled(Item(new QueueLease(12, 1, 8, 1, 0), SettleVerb.Ack));

        _history.Check(_records, new Dictionary<long, int> { [11] = 1 });
    }

    [Fact]
    public void Settled_AfterAnotherWorkerHadTheRecord_IsFound()
    {
        Give(Lease);
        Give(Lease with { First = 11, Count = 1, Token = 8 });

        Expect(Invariant.OneValidToken, () => Settle(Lease, SettleVerb.Extend));
    }

    [Fact]
    public void Settled_Twice_IsFoundUnlessTheRecordIsDeleted()
    {
        Give(Lease);
        Settle(Lease, SettleVerb.Fail);
        Expect(Invariant.OneValidToken, () => Settle(Lease, SettleVerb.Extend));
        Settle(Lease, SettleVerb.Ack);

        Settle(Lease, SettleVerb.Ack, startOffset: 12);
        Expect(Invariant.OneValidToken, () => Settle(Lease, SettleVerb.Ack, startOffset: 11));
    }

    [Fact]
    public void Given_AfterItWasAcknowledged_IsFound()
    {
        Give(Lease);
        Settle(Lease, SettleVerb.Ack, heardAt: 5);

        Give(Lease with { Token = 8 }, askedAt: 4);
        Expect(Invariant.AckedStaysAcked, () => Give(Lease with { Token = 9 }, askedAt: 6));
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(0, 2)]
    [InlineData(1, 1)]
    public void Check_OfARecordThatWentNoWayOrTwo_FindsIt(int acks, int letters)
    {
        if (acks > 0)
        {
            Settle(Lease, SettleVerb.Ack);
        }

        Expect(Invariant.SettledOnce, () => _history.Check(_records, new Dictionary<long, int> { [10] = letters, [11] = 1, [12] = 1 }));
    }

    [Fact]
    public void Given_BeforeItIsDue_IsFoundTheFirstTime()
    {
        _records[11] = _records[11] with { Delivery = new DeliveryAttributes(0, NotBefore: 1_001, "") };

        Give(Lease with { Deliveries = 2 }, leasedAt: 1_000);
        Give(Lease, leasedAt: 1_001);
        Expect(Invariant.NeverEarly, () => Give(Lease, leasedAt: 1_000));
    }

    [Fact]
    public void WhatTheFilterExcludes_IsFoundWhenItIsGivenAndWhenItDies()
    {
        _history = NewHistory(new SubscriptionSettings(), new PlannedFilter("", "", static record => record.Number == 1));
        Settle(Lease with { Count = 1 }, SettleVerb.Ack);

        _history.Check(_records, new Dictionary<long, int>());
        Expect(Invariant.FilterHolds, () => _history.Check(_records, new Dictionary<long, int> { [11] = 1 }));
        Expect(Invariant.FilterHolds, () => Give(Lease));
    }

    [Fact]
    public void Given_TwoOfAKeyAtOnce_IsFound()
    {
        _history = NewHistory(new SubscriptionSettings { IsByKey = true }, PlannedFilter.None);
        Give(Lease);
        Settle(Lease with { Count = 1 }, SettleVerb.Extend);

        Give(new QueueLease(12, 1, 8, 1, 0));

        Expect(Invariant.OneValidToken, () => Settle(Lease with { Count = 1 }, SettleVerb.Ack));
        Expect(Invariant.KeysInOrder, () => Give(new QueueLease(10, 1, 8, 2, 0)));
    }

    [Fact]
    public void Given_ABatchOfAKey_IsFoundOnlyWhenALaterRecordIsRedeliveredFirst()
    {
        _history = NewHistory(new SubscriptionSettings { IsByKey = true }, PlannedFilter.None);
        var batch = new GivenWork(_records, AskedAt: 1, LeasedAt: 0, StartOffset: 0) { KeyBatches = true };
        _history.Given(Lease with { Count = 3 }, batch);
        Give(new QueueLease(10, 1, 8, 2, 0));
        Settle(new QueueLease(12, 1, 7, 1, 0), SettleVerb.Release);
        Give(new QueueLease(12, 1, 9, 2, 0));

        Expect(Invariant.KeysInOrder, () => Give(new QueueLease(10, 1, 10, 3, 0)));
    }

    [Fact]
    public void Given_ALaterRecordOfAKeyFirst_IsFoundUnlessTheEarlierWasNotDue()
    {
        _history = NewHistory(new SubscriptionSettings { IsByKey = true }, PlannedFilter.None);
        _records[10] = _records[10] with { Delivery = new DeliveryAttributes(0, NotBefore: 1_001, "") };

        Give(new QueueLease(12, 1, 7, 1, 0), leasedAt: 1_000);
        Give(new QueueLease(10, 1, 8, 1, 0), leasedAt: 1_001);

        Expect(Invariant.KeysInOrder, () => Give(new QueueLease(12, 1, 6, 1, 0), leasedAt: 1_001));
    }

    [Theory]
    [InlineData(1_000, false)]
    [InlineData(1_001, true)]
    public void Given_ALaterRecordOfAKeyAfterAReturnedLease_IsJudgedByWhenItWasPicked(long pickedAt, bool isFound)
    {
        _history = NewHistory(new SubscriptionSettings { IsByKey = true }, PlannedFilter.None);
        _records[10] = _records[10] with { Delivery = new DeliveryAttributes(0, NotBefore: 1_001, "") };
        var again = new GivenWork(_records, AskedAt: 1, LeasedAt: 1_002, StartOffset: 0) { PickedAt = _ => pickedAt };
        _history.Given(new QueueLease(12, 1, 7, 1, 0), again);

        var error = Record.Exception(() => Give(new QueueLease(10, 1, 8, 1, 0), leasedAt: 1_003));

        Assert.Equal(isFound ? nameof(Invariant.KeysInOrder) : null, (error as ViolationException)?.Invariant);
    }

    [Fact]
    public void Given_WhileADeadRecordOfItsKeyIsParked_IsFoundUntilSomebodySeesToThat()
    {
        _history = NewHistory(new SubscriptionSettings { IsByKey = true, IsParking = true }, PlannedFilter.None);
        Give(Lease);
        Settle(Lease with { Count = 1 }, SettleVerb.Reject, heardAt: 5);

        Expect(Invariant.KeysInOrder, () => Give(new QueueLease(12, 1, 8, 1, 0), askedAt: 6));
        _history.SeenTo(10, count: 1, isAgain: true);
        Give(new QueueLease(10, 1, 9, 1, 0), askedAt: 7);
        Settle(new QueueLease(10, 1, 9, 1, 0), SettleVerb.Ack);
        Give(new QueueLease(12, 1, 10, 1, 0), askedAt: 8);
        Settle(new QueueLease(11, 2, 10, 1, 0), SettleVerb.Ack);

        _history.Check(_records, new Dictionary<long, int> { [10] = 1 });
        Expect(Invariant.SettledOnce, () => _history.Check(_records, new Dictionary<long, int> { [10] = 2 }));
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(1, true)]
    public void Given_ParkedRecordsOfAKeyBatchAgain_IsFoundUnlessAllWereRedriven(int redriven, bool isFound)
    {
        _history = NewHistory(new SubscriptionSettings { IsByKey = true, IsParking = true }, PlannedFilter.None);
        _records[11] = _records[11] with { Key = "a" };
        var batch = new GivenWork(_records, AskedAt: 1, LeasedAt: 0, StartOffset: 0) { KeyBatches = true };
        _history.Given(Lease with { Count = 3 }, batch);
        Settle(Lease, SettleVerb.Reject, heardAt: 5);
        Settle(Lease with { First = 12, Count = 1 }, SettleVerb.Ack, heardAt: 5);
        _history.SeenTo(10, redriven, isAgain: true);

        var error = Record.Exception(() => _history.Given(Lease with { Token = 9 }, batch with { AskedAt = 6 }));

        Assert.Equal(isFound ? nameof(Invariant.KeysInOrder) : null, (error as ViolationException)?.Invariant);
        Assert.Equal(isFound, error is not null);
    }

    private static QueueHistory NewHistory(SubscriptionSettings settings, PlannedFilter filter) =>
        new(new PlannedSubscription("emails", "mail", settings, filter, DeliveriesFrom: 0), new GroupId(3));

    private static void Expect(Invariant invariant, Action action) =>
        Assert.Equal(invariant.ToString(), Assert.Throws<ViolationException>(action).Invariant);

    private static SettledItem Item(QueueLease lease, SettleVerb verb) => new(lease.First, lease.Count, lease.Token, verb, 0, "");

    private void Give(QueueLease lease, long askedAt = 1, long leasedAt = 0) =>
        _history.Given(lease, new GivenWork(_records, askedAt, leasedAt, StartOffset: 0));

    private void Settle(QueueLease lease, SettleVerb verb, long startOffset = 0, long heardAt = 1) =>
        _history.Settled(Item(lease, verb), _history.LastOver(lease, verb), startOffset, heardAt);
}
