using ClusterLog.Client.Tests.Support;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Tests.Queues;

/// <summary>When the acks of handlers leave, on a clock by which their interval never ends.</summary>
public sealed class AckIntervalTests : QueueTest
{
    private const int Records = 10;

    private static readonly WorkerOptions Options = new() { AckInterval = TimeSpan.FromTicks(7_654_321) };

    [Fact]
    public async Task Acks_BehindTheFirst_LeaveTogether_AtTheLatestWhenItStops()
    {
        await WorkAsync(Options, ackedBeforeStop: 1);
        Assert.Equal([1, Records - 1], Subscription.Settles.Select(static request => request.Items.Sum(static item => item.Count)));
    }

    [Fact]
    public Task Acks_ThatTakeTheRoomOfTheNextRecords_DoNotWait() => WorkAsync(Options with { InFlightMax = 2 }, Records);

    [Theory]
    [InlineData(SubscriptionSetting.Order, "key")]
    [InlineData(SubscriptionSetting.InFlightMax, "100")]
    public Task Acks_ThatOtherRecordsMayWaitFor_DoNotWait(string setting, string value)
    {
        Cluster.Subscriptions["s"] = new FakeSubscription(new CreateSubscriptionRequest("s", "t", [], [new(setting, value)], 0));
        return WorkAsync(Options, Records);
    }

    private async Task WorkAsync(WorkerOptions options, int ackedBeforeStop)
    {
        await ProduceAsync(Records, partitions: 1);
        await using var client = Cluster.CreateClient(new EndlessInterval());
        using var stop = new CancellationTokenSource();
        var acked = Cluster.Subscriptions["s"].Queue().Acked;
        var handled = 0;
        var working = client.WorkAsync(
            "s",
            async (record, _) =>
            {
                await Cluster.WaitUntilAsync(() => Value(record) == 0 || acked.Count > 0);
                Interlocked.Increment(ref handled);
                Cluster.SignalChange();
            },
            options,
            stop.Token);
        await Cluster.WaitUntilAsync(() => handled == Records && acked.Count >= ackedBeforeStop);
        await stop.CancelAsync();
        await working;
        Assert.Equal(Records, acked.Count);
    }

    private sealed class EndlessInterval : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime == Options.AckInterval ? Timeout.InfiniteTimeSpan : dueTime, period);
    }
}
