using ClusterLog.Broker.State.Metadata;
using ClusterLog.Client;
using ClusterLog.Kafka.Tests.Shares;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using static ClusterLog.Kafka.Tests.KafkaCluster;
using static ClusterLog.Links.Tests.Queues.QueueScene;

namespace ClusterLog.Links.Tests.Queues;

/// <summary>What clients can do with a queue before and after its promotion.</summary>
public sealed class MirrorQueueTests(TwoSites sites)
{
    private readonly QueueScene _scene = new(sites.Source, sites.Target);

    private string Name => _scene.Name;

    [Fact]
    public async Task Redrive_WhileTheQueueOrItsLettersAreMirrored_IsRefusedUpFront()
    {
        var (letters, admin) = ($"{Name}-dead", _scene.Target.Admin);
        await _scene.Source.Admin.CreateTopicAsync(letters, 1, cancellationToken: Token);
        await _scene.CreateQueueAsync("", $"dead.letter.topic={letters}");
        await _scene.ProduceAsync(_scene.Record("bad"));
        await using var old = _scene.Source.OpenWorker(Name);
        await old.RejectAsync(await ReceiveAsync(old, 1), "no", Token);
        await UntilAsync(async () => await _scene.Source.Admin.ReadDeadLettersAsync(Name, Token).AnyAsync(Token));
        await _scene.LinkAsync();
        await UntilAsync(() => _scene.Copy.Topics.ContainsKey(letters));

        await AssertRefusedAsync();
        await _scene.PromoteAsync(Name);
        await AssertRefusedAsync();
        await _scene.PromoteAsync();

        Assert.Equal(1, await admin.PurgeDeadLettersAsync(Name, Token));

        async Task AssertRefusedAsync()
        {
            Func<Task>[] actions =
            [
                () => admin.RedriveAsync(Name, null, Token),
                () => admin.PurgeDeadLettersAsync(Name, Token),
            ];
            foreach (var action in actions)
            {
                var error = await Assert.ThrowsAsync<ClusterLogException>(action);
                Assert.Equal(ErrorCode.ReadOnlyMirror, error.Code);
                Assert.Contains("cannot be redriven or purged", error.Message, StringComparison.Ordinal);
            }
        }
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Describe_WhileProgressCannotBeCopied_HasAFindingThatOutlastsThePromotion()
    {
        await using var target = new Site();
        await target.InitializeAsync();
        var (scene, limits) = (new QueueScene(sites.Source, target), target.Hosts[0].Options.Limits);
        await scene.CreateQueueAsync("");
        await scene.LinkAsync();
        var frameBytes = limits.PeerFrameBytesMax;

        limits.PeerFrameBytesMax = 2;
        await scene.ProduceAsync(scene.Record("a"));
        await scene.UntilFindingAsync(scene.Name, "Raise Limits.PeerFrameBytesMax");
        limits.PeerFrameBytesMax = frameBytes;
        await UntilAsync(async () => !(await FindAsync()).Any());
        limits.PeerFrameBytesMax = 2;
        await scene.PromoteAsync();

        Assert.EndsWith("promotion failed.", Assert.Single(await FindAsync()).Message, StringComparison.Ordinal);

        async Task<IEnumerable<LinkFinding>> FindAsync() =>
            (await scene.Target.Admin.Links.DescribeAsync(scene.Name, Token)).Findings
                .Where(static one => one.Message.Contains("out of date", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task ShareGroup_ThatWaitsForAPromotion_GetsOnlyItsUnfinishedRecords()
    {
        var group = $"{Name}-group";
        await _scene.CreateQueueAsync("");
        using (var old = new ShareConsumer(sites.Source.Config($"group.id={group}"), Name))
        {
            await UntilAsync(() => Poll(old).Length == 0 && _scene.Original.Subscriptions.ContainsKey(group));
            foreach (var verdict in new[] { ShareVerdict.Accept, ShareVerdict.Reject })
            {
                await _scene.ProduceAsync(_scene.Record($"{verdict}"));
                old.Acknowledge(await TakeAsync(old), verdict);
                old.Commit(Patience);
            }
        }

        await _scene.ProduceAsync(_scene.Record("left"));
        await UntilAsync(async () => await _scene.Source.Admin.ReadDeadLettersAsync(group, Token).AnyAsync(Token));
        await _scene.LinkAsync();
        await UntilAsync(() => _scene.Copy.Subscriptions.ContainsKey(group));
        using var consumer = new ShareConsumer(sites.Target.Config($"group.id={group}"), Name);
        Assert.Empty(Poll(consumer));

        await _scene.PromoteAsync();

        Assert.Equal("left", (await TakeAsync(consumer)).Value);
        Assert.NotEmpty(await _scene.Target.Admin.ReadDeadLettersAsync(group, Token).ToArrayAsync(Token));
        Assert.Equal(group, Assert.Single(ShareSubscriptions.OwnedBy(_scene.Copy, group)).Name);
    }

    private static ShareRecord[] Poll(ShareConsumer consumer) => consumer.Poll(TimeSpan.FromMilliseconds(50));

    private static async Task<ShareRecord> TakeAsync(ShareConsumer consumer)
    {
        ShareRecord[] records = [];
        await UntilAsync(() => (records = Poll(consumer)).Length > 0);
        return Assert.Single(records);
    }
}
