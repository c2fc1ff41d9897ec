using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Broker.Tests.ByHand;

public sealed class PriorityDispatchTests
{
    [Theory]
    [InlineData(SettleVerb.Release)]
    [InlineData(SettleVerb.Fail)]
    [InlineData(null)]
    internal void UrgentRecord_ThatIsNotSortedYet_GoesBeforeRecordsThatCameBack(SettleVerb? verb)
    {
        using var rig = new DispatchRig();
        rig.Produce(3, Priority(1));
        var low = rig.Receive(3);
        if (verb is { } known)
        {
            rig.Settle(low, known);
        }

        rig.Cluster.Tick(51);
        rig.Produce(1, Priority(9));
        Assert.Equal([3], Next(rig));
        Assert.Equal([0], Next(rig));
    }

    [Fact]
    public void UrgentRecord_ThatIsNotSortedYet_GoesBeforeSortedOnes()
    {
        using var rig = new DispatchRig();
        rig.Produce(3, Priority(1));
        Assert.Equal([0], Next(rig));
        rig.Produce(1, Priority(9));

        Assert.Equal([3], Next(rig));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void UrgentRecord_WithANewLeader_GoesBeforeRecordsThatCameBack(bool restarts)
    {
        using var rig = new DispatchRig();
        rig.Produce(1, Priority(1));
        var low = rig.Receive(1);
        rig.Produce(2, Priority(9));
        Assert.Equal([1], Next(rig));
        rig.Settle(low, SettleVerb.Release);

        // Enough entries for a checkpoint behind the urgent records.
        Array.ForEach(new int[30], _ => rig.Produce(1));
        (restarts ? rig.RestartAll : (Action)rig.FailOver)();
        Assert.Equal([2], Next(rig));
        Assert.Equal([0], Next(rig));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    [InlineData(1_000)]
    public void UrgentRecords_BeyondTheirWindow_GoFirst_AlsoWhenTheyWereDelayed(int spanMax)
    {
        using var rig = new DispatchRig(sizes: new() { ReadyMax = 8, ReadySpanMax = spanMax, DelayedMax = 8 });
        rig.Produce(3, Priority(1));
        rig.Produce(20, Priority(5));
        rig.Produce(20, Priority(9) with { NotBefore = rig.UnixNow + 1_000 });
        Assert.Equal([3], Next(rig));
        rig.Cluster.Tick(11);

        Assert.Equal(
            [.. Enumerable.Repeat(9, 20), .. Enumerable.Repeat(5, 19), 1, 1, 1],
            Enumerable.Range(0, 42).Select(_ => Next(rig).Single() switch { < 3 => 1, < 23 => 5, _ => 9 }));
    }

    [Fact]
    public void Pick_ThatARetryDisplaces_IsNotOvertakenInTheSameEntry()
    {
        using var rig = new DispatchRig();
        Array.ForEach<byte>([9, 5, 1], priority => rig.Produce(1, Priority(priority)));
        rig.Settle(rig.Receive(1), SettleVerb.Release);
        ReceiveWork[] works = [rig.Begin(1), rig.Begin(1)];
        rig.Cluster.Settle();

        Assert.Equal([0], works.SelectMany(static work => DispatchRig.Offsets(HandQueue.AnswerOf(work.Answer))));
        Assert.Equal([1], Next(rig));
    }

    [Fact]
    public void Receive_WaitsOnlyForTheRecordsThatItFound()
    {
        using var rig = new DispatchRig();
        rig.Produce(3, Priority(1));
        Assert.Equal([0], Next(rig));
        rig.Produce(1, Priority(9));
        var waiter = new ReceiveWaiter();
        var held = rig.Ask(10, waiter);
        Assert.Equal((0, 4L), (held.Leases.Count, held.AwaitedEnd));
        Assert.True(held.NextDueAt > rig.UnixNow);

        rig.Sort();
        Assert.True(waiter.IsDone);
        rig.Produce(1, Priority(9));
        Assert.Equal([1, 2, 3], DispatchRig.Offsets(rig.Ask(10, awaitedEnd: 4)));
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, false)]
    [InlineData(9, true)]
    public void Receive_DoesNotWaitForRecordsThatCannotOutrankIt(byte priority, bool isWeighted)
    {
        using var rig = new DispatchRig(settings: HandQueue.Subscription.Settings with { IsWeighted = isWeighted });
        rig.Produce(3, Priority(1));
        Assert.Equal([0], Next(rig));
        rig.Produce(1, Priority(priority));

        Assert.Equal([1, 2], DispatchRig.Offsets(rig.Ask(10)));
    }

    private static DeliveryAttributes Priority(byte priority) => new(priority, 0, "");

    private static long[] Next(DispatchRig rig) => DispatchRig.Offsets(rig.Receive(1));
}
