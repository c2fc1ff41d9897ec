using ClusterLog.Features.Links;
using ClusterLog.Protocol.Messages;
using static ClusterLog.Kafka.Tests.KafkaCluster;

namespace ClusterLog.Links.Tests.Copying;

public sealed class FencingTests(CopierSite site)
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task RunAsync_FailoverWithAHangingSourceOrNone_Fences(bool hasSource)
    {
        await using var link = await ScriptedLink.CreateAsync(site);
        link.Log.Append(2);
        await link.StartAsync();
        await link.CatchUpAsync();
        link.Source.BeforeCall = token => Task.Delay(Timeout.Infinite, token);
        await link.StartAsync(hasSource);
        var hooks = 0;
        link.Copiers[0].BeforeFence = (_, _) => Task.FromResult(Interlocked.Increment(ref hooks));

        await link.ControlAsync(LinkAction.Pause);
        await link.ControlAsync(LinkAction.Failover);

        await UntilAsync(() => link.Report() is { IsFenced: true });
        Assert.True(await link.ReadStoredAsync() is { IsFenced: true, End: 2, Checkpoint.SourceEnd: 2 });
        Assert.Equal(0, hooks);
    }

    [Fact]
    public async Task RunAsync_Promotion_CopiesAndThenFencesAfterTheHookEvenIfItFails()
    {
        await using var link = await ScriptedLink.CreateAsync(site);
        await link.StartAsync();
        bool? wasFenced = null;
        link.Copiers[0].BeforeFence = async (_, _) =>
        {
            wasFenced = (await link.ReadStoredAsync()).IsFenced;
            throw new TimeoutException();
        };
        await link.ControlAsync(LinkAction.Promote);
        link.Log.Append(2);
        await link.CatchUpAsync();

        await new LinkStore(link.Services).BeginFencingAsync(link.Link, [link.Topic], Cancelled);

        await UntilAsync(() => link.Report() is { IsFenced: true, Position.EndOffset: 2 });
        Assert.False(wasFenced);
    }
}
