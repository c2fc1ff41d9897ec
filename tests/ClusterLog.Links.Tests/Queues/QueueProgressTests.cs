using ClusterLog.Client;
using ClusterLog.Protocol.Links;
using static ClusterLog.Kafka.Tests.KafkaCluster;
using static ClusterLog.Links.Tests.Queues.QueueScene;

namespace ClusterLog.Links.Tests.Queues;

public sealed class QueueProgressTests(TwoSites sites)
{
    private readonly QueueScene _scene = new(sites.Source, sites.Target);

    private string Name => _scene.Name;

    [Fact]
    public async Task Promote_HalfConsumedQueue_LeavesExactlyTheUnfinishedRecords()
    {
        await _scene.CreateQueueAsync("", "lease=1h");
        string[] values = ["acked", "failed", "postponed", "leased", "low"];
        await _scene.ProduceAsync(values.Select(value => _scene.Record(value)));
        await _scene.LinkAsync();
        await using var old = _scene.Source.OpenWorker(Name);
        var taken = await ReceiveAsync(old, 4);
        await _scene.ProduceAsync(
            _scene.Record("urgent") with { Priority = 9 },
            _scene.Record("delayed") with { DeliverAfter = TimeSpan.FromHours(1) });
        await old.AckAsync([taken[0]], Token);
        await old.FailAsync([taken[1]], "no", TimeSpan.Zero, Token);
        await old.ReleaseAsync([taken[2]], TimeSpan.FromHours(1), Token);

        await _scene.PromoteAsync();

        await using var worker = _scene.Target.OpenWorker(Name);
        var got = await ReceiveAsync(worker, 4);
        Assert.Equal(
            [("urgent", 0), ("leased", 0), ("failed", 1), ("low", 0)],
            got.Select(static one => (TextOf(one), one.Failures)));
        await worker.AckAsync(got, Token);
        await UntilAsync(async () =>
            await _scene.Target.Admin.Queues.CountAsync(Name, Token) == new QueueDepth(0, 1, 1, 0, 0));
    }

    [Fact]
    public async Task Promote_WithPendingRecords_KeepsThemWithTheirConsumer()
    {
        await _scene.CreateQueueAsync("");
        await _scene.ProduceAsync(_scene.Record("acked"), _scene.Record("held"), _scene.Record("new"));
        var (old, moved) = (_scene.Source.GetNamedConsumer(Name, "a"), _scene.Target.GetNamedConsumer(Name, "a"));
        var taken = await old.ReceiveAsync(new() { RecordsMax = 2 }, Token);
        await old.AckAsync([taken[0]], Token);
        await _scene.LinkAsync();
        await _scene.UntilUnfinishedAsync(1, end: 3);
        Assert.Equal(1, (await _scene.Target.Admin.Queues.CountAsync(Name, Token)).InFlight);
        var refusal = await Assert.ThrowsAsync<ClusterLogException>(() => moved.AckAsync(taken, Token));
        Assert.Equal(Protocol.ErrorCode.ReadOnlyMirror, refusal.Code);
        Assert.Empty(await moved.ReceiveAsync(new() { Wait = TimeSpan.Zero }, Token));

        await _scene.PromoteAsync();

        Assert.Equal(2, Assert.Single(await moved.ReceiveAsync(null, Token)).Offset.Value);
        var held = await moved.ReadAllPendingAsync(Token).ToListAsync(Token);
        Assert.Equal([(1L, 2), (2L, 2)], held.Select(static one => (one.Offset.Value, one.Deliveries)));
    }

    [Fact]
    public async Task Failover_AfterAcksAndASeekBack_RepeatsFromTheSeek()
    {
        await _scene.Source.Admin.CreateTopicAsync(Name, 1, cancellationToken: Token);
        await _scene.Source.Admin.CreateSubscriptionAsync(
            Name, Name, new() { Settings = Settings("order=key") }, Token);
        await _scene.Source.Admin.CreateSubscriptionAsync($"{Name}-idle", Name, null, Token);
        await _scene.ProduceAsync(Enumerable.Range(0, 4).Select(i => _scene.Record($"{i}") with { Key = new byte[1] }));
        await using (var old = _scene.Source.OpenWorker(Name))
        {
            for (var i = 0; i < 3; i++)
            {
                await old.AckAsync(await ReceiveAsync(old, 1), Token);
            }
        }

        await _scene.LinkAsync();
        await _scene.UntilUnfinishedAsync(1, end: 4);
        await _scene.Source.Admin.SeekSubscriptionAsync(Name, StartPosition.AtOffset(1), null, Token);
        await _scene.UntilUnfinishedAsync(3, end: 4);

        await _scene.FailOverAsync();

        await using var worker = _scene.Target.OpenWorker(Name);
        foreach (var expected in new[] { "1", "2", "3" })
        {
            var got = await worker.ReceiveAsync(10, Patience, Token);
            Assert.Equal(expected, TextOf(Assert.Single(got)));
            await worker.AckAsync(got, Token);
        }

        Assert.Equal(4, (await _scene.Target.Admin.Queues.CountAsync($"{Name}-idle", Token)).Ready);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Promote_WithADeadLetterInFlightToATopicOutsideTheLink_StoresItHere()
    {
        var letters = NewName();
        await _scene.Source.Admin.CreateTopicAsync(letters, 1, cancellationToken: Token);
        await _scene.CreateQueueAsync("", $"dead.letter.topic={letters}");
        await _scene.ProduceAsync(_scene.Record("bad"));
        await _scene.LinkAsync();
        await _scene.UntilFindingAsync(Name, "is not among the link's topics");

        // Without its topic, the letter stays in flight at the source.
        await _scene.Source.Admin.DeleteTopicAsync(letters, Token);
        await using var old = _scene.Source.OpenWorker(Name);
        await old.RejectAsync(await ReceiveAsync(old, 1), "no", Token);
        Assert.DoesNotContain(letters, _scene.Copy.Topics.Keys);

        await _scene.PromoteAsync();

        await UntilAsync(async () => (await sites.Target.ReadNativeAsync(letters)).Length > 0);
        var letter = Assert.Single(await sites.Target.ReadNativeAsync(letters));
        Assert.Equal("bad"u8.ToArray(), letter.Value!.Value.ToArray());
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Link_WhoseSourceFreesRecordsBeforeTheyAreRead_KeepsCopying()
    {
        await _scene.CreateQueueAsync("", "lease=1h");
        await _scene.LinkAsync();
        await _scene.Target.Admin.Links.PauseAsync(Name, Token);
        await _scene.ProduceAsync(Enumerable.Range(0, 6).Select(i => _scene.Record($"{i}")));
        await using var old = _scene.Source.OpenWorker(Name);
        var taken = await ReceiveAsync(old, 5);
        await old.AckAsync([.. taken.Where(static one => TextOf(one) != "2")], Token);
        await UntilAsync(async () => (await sites.Source.ReadNativeAsync(Name))[0].Offset.Value == 2);

        await _scene.Target.Admin.Links.ResumeAsync(Name, cancellationToken: Token);
        await _scene.UntilUnfinishedAsync(2, end: 6);
        Assert.Equal(MirrorState.Copying, _scene.Copy.Links[Name].Mirrors[Name].State);
        await _scene.FailOverAsync();

        await using var worker = _scene.Target.OpenWorker(Name);
        Assert.Equal(["2", "5"], (await ReceiveAsync(worker, 2)).Select(TextOf));
    }
}
