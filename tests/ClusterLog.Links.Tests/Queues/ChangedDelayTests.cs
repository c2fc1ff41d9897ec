using ClusterLog.Client;
using ClusterLog.Protocol;
using static ClusterLog.Kafka.Tests.KafkaCluster;
using static ClusterLog.Links.Tests.Queues.QueueScene;

namespace ClusterLog.Links.Tests.Queues;

public sealed class ChangedDelayTests(TwoSites sites)
{
    private readonly QueueScene _scene = new(sites.Source, sites.Target);

    private string Name => _scene.Name;

    [Fact]
    public async Task FailOver_AfterTheLinkHasCopiedChangedDelays_KeepsThem()
    {
        await _scene.CreateQueueAsync("");
        await ProduceAsync();
        await _scene.LinkAsync();
        await _scene.UntilUnfinishedAsync(3, end: 3);
        var refusal = await Assert.ThrowsAsync<ClusterLogException>(
            () => _scene.Target.Admin.Delays.CancelAsync(At(0), Token));
        Assert.Equal(ErrorCode.ReadOnlyMirror, refusal.Code);

        // Only a sorted queue's count shows the cancellation.
        await _scene.Source.Admin.Queues.CountAsync(Name, Token);
        await ChangeAsync();
        await _scene.UntilUnfinishedAsync(2, end: 3);
        await _scene.FailOverAsync();

        await AssertChangedAsync();
    }

    [Fact]
    public async Task Promote_OfATopicWithoutSubscriptions_KeepsTheChangesForALaterOne()
    {
        await _scene.Source.Admin.CreateTopicAsync(Name, 1, cancellationToken: Token);
        await ProduceAsync();
        await _scene.Target.Admin.Links.CreateAsync(_scene.Definition, null, Token);
        await UntilAsync(() => _scene.Copy.Topics.ContainsKey(Name));
        await ChangeAsync();

        await _scene.PromoteAsync();

        await _scene.Target.Admin.CreateSubscriptionAsync(Name, Name, cancellationToken: Token);
        await AssertChangedAsync();
    }

    private DelayedRecord At(long offset) => DelayedRecord.At(new(Name, 0), new(offset));

    private Task ProduceAsync() => _scene.ProduceAsync(
        _scene.Record("later") with { DeliverAt = DateTimeOffset.UnixEpoch.AddDays(1) },
        _scene.Record("cancelled") with { DeliverAt = DateTimeOffset.UnixEpoch.AddDays(1) },
        _scene.Record("earlier") with { DeliverAfter = TimeSpan.FromDays(1) });

    private async Task ChangeAsync()
    {
        var delays = _scene.Source.Admin.Delays;
        Assert.True((await delays.RescheduleAsync(At(0), TimeSpan.FromDays(1), Token)).IsInTime);
        Assert.True((await delays.RescheduleAsync(At(2), TimeSpan.Zero, Token)).IsInTime);
        Assert.True((await delays.CancelAsync(At(1), Token)).IsInTime);
    }

    private async Task AssertChangedAsync()
    {
        await using var worker = _scene.Target.OpenWorker(Name);
        Assert.Equal("earlier", TextOf((await ReceiveAsync(worker, 1))[0]));
        Assert.Equal(new QueueDepth(0, 1, 0, 1, 0), await _scene.Target.Admin.Queues.CountAsync(Name, Token));
        Assert.Equal(DelayOutcome.Cancelled, (await _scene.Target.Admin.Delays.CancelAsync(At(1), Token)).Outcome);
    }
}
