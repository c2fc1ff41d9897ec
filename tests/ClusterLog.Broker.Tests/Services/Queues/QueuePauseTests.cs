using ClusterLog.Broker.Tests.Native;
using ClusterLog.Client;
using static ClusterLog.Broker.Tests.Services.Queues.TestQueue;

namespace ClusterLog.Broker.Tests.Services.Queues;

public sealed class QueuePauseTests(DefaultBroker broker) : IClassFixture<DefaultBroker>
{
    [Theory]
    [InlineData("")]
    [InlineData("order=key")]
    public async Task Pause_WithRecordsInEveryState_DeliversNoneUntilResumed(string settings)
    {
        await using var queue = await CreateAsync(broker.Cluster, settings);
        await queue.ProduceAsync("acked released");
        var held = await queue.AwaitAsync(2);

        await queue.Admin.PauseSubscriptionAsync(queue.Name, Cancelled);
        await queue.Worker.ExtendAsync(held, TimeSpan.FromMinutes(1), Cancelled);
        await queue.Worker.AckAsync([held[0]], Cancelled);
        await queue.Worker.ReleaseAsync([held[1]], cancellationToken: Cancelled);
        await queue.ProduceAsync("new");

        Assert.Empty(await queue.PollAsync());
        Assert.Equal(2, (await queue.CountAsync()).Ready);
        Assert.NotEmpty(await queue.Admin.PeekAsync(queue.Name, null, Cancelled));
        Assert.True((await queue.Admin.Queues.ListAsync(Cancelled)).Single(one => one.Name == queue.Name).IsPaused);
        await queue.Admin.ResumeSubscriptionAsync(queue.Name, Cancelled);
        var delivered = await queue.AwaitAsync(2);
        Assert.Equal("released new", Values(delivered));
        Assert.Equal(1, delivered[1].Deliveries);
    }

    [Fact]
    public async Task Pause_DoesNotStopExpiryOrPurge()
    {
        await using var queue = await CreateAsync(broker.Cluster, "paused=true");
        await queue.ProduceAsync(queue.Expired("expired"), queue.Record("purged"));

        await UntilAsync(async () => await queue.CountAsync() == new QueueDepth(1, 0, 0, 0, 0));

        Assert.Equal(1, await queue.Admin.Queues.PurgeAsync(queue.Name, Cancelled));
    }

    [Fact]
    public async Task IdleTimeout_OfAPausedQueue_RunsOnlyAfterTheResume()
    {
        await using var paused = await CreateAsync(broker.Cluster, "paused=true idle.timeout=1ms");
        await using var idle = await CreateAsync(broker.Cluster);
        await idle.Admin.AlterSubscriptionAsync(idle.Name, Parse("idle.timeout=1ms"), Cancelled);

        await UntilAsync(idle.IsGoneAsync);

        Assert.False(await paused.IsGoneAsync());
        await paused.Admin.ResumeSubscriptionAsync(paused.Name, Cancelled);
        await UntilAsync(paused.IsGoneAsync);
    }
}
