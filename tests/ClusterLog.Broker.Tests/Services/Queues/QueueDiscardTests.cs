using ClusterLog.Broker.Tests.Native;
using ClusterLog.Broker.Tests.State.Queues;
using ClusterLog.Client;
using static ClusterLog.Broker.Tests.Services.Queues.TestQueue;

namespace ClusterLog.Broker.Tests.Services.Queues;

public sealed class QueueDiscardTests(DefaultBroker broker) : IClassFixture<DefaultBroker>
{
    private const string Reason = "clusterlog.failed.reason";

    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Theory]
    [InlineData("", 1)]
    [InlineData("", 100)]
    [InlineData("order=key", 100)]
    public async Task Receive_AmongExpiredRecords_DeliversOnlyTheLiveOne(string settings, int recordsMax)
    {
        await using var queue = await CreateAsync(broker.Cluster, settings);
        ProducerRecord[] records = [queue.Expired("a"), queue.Expired("b"), queue.Record("c") with { ExpireAfter = Hour }, queue.Expired("d")];
        await queue.ProduceAsync([.. records.Select(static record => record with { Key = "k"u8.ToArray() })]);

        var received = await queue.PollAsync(recordsMax);

        Assert.Equal("c", Values(received));
        Assert.NotNull(received[0].Record.ExpireAt);
        await queue.Worker.AckAsync(received, Cancelled);
        Assert.Empty(await queue.PollAsync());
    }

    [Theory]
    [InlineData("order=key")]
    [InlineData("in.flight.max=1")]
    public async Task Poll_BehindExpiredRecordsThatHoldTheOnlyLease_IsNeverEmpty(string settings)
    {
        await using var queue = await CreateAsync(broker.Cluster, settings);
        var names = Enumerable.Range(0, 10).Select(static number => $"live-{number}").ToList();
        var records = names.SelectMany(name => new[] { queue.Expired("x"), queue.Expired("y"), queue.Record(name) });
        await queue.ProduceAsync([.. records.Select(static record => record with { Key = "k"u8.ToArray() })]);

        foreach (var name in names)
        {
            var received = await queue.PollAsync();

            Assert.Equal(name, Values(received));
            await queue.Worker.AckAsync(received, Cancelled);
        }
    }

    [Theory]
    [InlineData("", "b c", "a d")]
    [InlineData("ttl=1h", "b c", "a d")]
    [InlineData("routing.keys=x", "c", "d")]
    [InlineData("ttl=50ms", "a b c d", "")]
    public async Task Expiry_WithoutAWorker_DeadLettersWithTheReason(string settings, string dead, string left)
    {
        await using var letters = await CreateAsync(broker.Cluster);
        await using var queue = await CreateAsync(broker.Cluster, $"discards=dead-letter dead.letter.topic={letters.Name} {settings}");
        var routingKey = settings.StartsWith("routing", StringComparison.Ordinal) ? "x" : null;
        await queue.ProduceAsync(
            queue.Record("a"), queue.Expired("b"), queue.Expired("c") with { RoutingKey = routingKey }, queue.Record("d") with { RoutingKey = routingKey });

        var found = await letters.AwaitAsync(dead.Split(' ').Length);

        Assert.Equal(dead.Split(' '), Values(found).Split(' ').Order());
        Assert.All(found, static letter => Assert.Equal(("expired", null), (letter.Record.GetHeader(Reason), letter.Record.ExpireAt)));
        Assert.Equal(left, Values(await queue.PollAsync()));
    }

    [Fact]
    public async Task Ttl_SetWhileRecordsAreLeased_ExpiresThemOnlyWhenTheyReturn()
    {
        await using var queue = await CreateAsync(broker.Cluster);
        await queue.ProduceAsync("a b c");
        var held = await queue.PollAsync(2);
        await queue.Admin.AlterSubscriptionAsync(queue.Name, Parse("ttl=1ms"), Cancelled);
        await UntilAsync(async () => await queue.CountAsync() == new QueueDepth(0, 0, 0, 2, 0));

        await queue.Worker.AckAsync([held[0]], Cancelled);
        await queue.Worker.ReleaseAsync([held[1]], cancellationToken: Cancelled);

        Assert.Empty(await queue.PollAsync());
    }

    [Fact]
    public async Task DropOldest_WithDeadLetters_KeepsExactlyTheLimit()
    {
        await using var letters = await CreateAsync(broker.Cluster);
        await using var queue = await CreateAsync(broker.Cluster, $"depth.records=2 overflow=drop-oldest discards=dead-letter dead.letter.topic={letters.Name}");
        await queue.ProduceAsync("a b c d e");

        Assert.Equal("d e", Values(await queue.PollAsync()));
        var found = await letters.AwaitAsync(3);
        Assert.Equal(("a b c", "overflow"), (Values(found), found[0].Record.GetHeader(Reason)));
    }

    [Fact]
    public async Task Purge_OfRecordsInEachState_CountsThemAndSparesLeases()
    {
        await using var queue = await CreateAsync(broker.Cluster);
        await queue.ProduceAsync("a b");
        var held = await queue.PollAsync();
        await queue.Worker.ReleaseAsync([held[0]], Hour, Cancelled);
        await queue.ProduceAsync(queue.Record("c"), queue.Expired("d"), queue.Record("e") with { DeliverAfter = Hour }, queue.Record("f"));

        Assert.Equal(new QueueDepth(2, 1, 1, 1, 0), await queue.CountAsync());
        Assert.Equal(4, await queue.Admin.Queues.PurgeAsync(queue.Name, Cancelled));
        await queue.ProduceAsync("g");
        Assert.Equal(new QueueDepth(1, 0, 0, 1, 0), await queue.CountAsync());
        await queue.Worker.AckAsync([held[1]], Cancelled);
    }

    [Fact]
    public async Task Release_InReverseWithRequeueByOffset_RestoresTheOrder()
    {
        await using var queue = await CreateAsync(broker.Cluster, "requeue=offset");
        await queue.ProduceAsync("a b c d e f g h i");
        foreach (var record in (await queue.PollAsync(8)).Reverse())
        {
            await queue.Worker.ReleaseAsync([record], cancellationToken: Cancelled);
        }

        Assert.Equal("a b c", Values(await queue.PollAsync(3)));
    }

    [Fact]
    public async Task LapsedLeases_WithoutIsolation_GoToTheChangedTopicAfterExactlyTheLimit()
    {
        await using var letters = await CreateAsync(broker.Cluster);
        await using var queue = await CreateAsync(broker.Cluster, "crash.isolation=false lease=5ms");
        await using var raw = await broker.Cluster.OpenRawAsync(1, Cancelled);
        await Assert.ThrowsAsync<ClusterLogException>(() => queue.Admin.AlterSubscriptionAsync(queue.Name, Parse("dead.letter.topic=missing"), Cancelled));
        await queue.Admin.AlterSubscriptionAsync(queue.Name, Parse($"dead.letter.topic={letters.Name} failures.max=3"), Cancelled);
        await queue.ProduceAsync("a b");
        List<string> received = [];

        await UntilAsync(async () =>
        {
            received.AddRange((await raw.ReceiveAsync(RawWorker.Receive(queue.Name, queue.Name, records: 10))).Values());
            return (await letters.CountAsync()).Ready == 2;
        });

        Assert.Equal("a b a b a b", string.Join(' ', received));
    }

    [Fact]
    public async Task Redrive_AfterTheDeadLetterTopicChanged_ReadsTheNewTopic()
    {
        await using var queue = await CreateAsync(broker.Cluster);
        await queue.ProduceAsync("a");
        for (var round = 0; round < 2; round++)
        {
            await using var letters = await CreateAsync(broker.Cluster);
            await queue.Admin.AlterSubscriptionAsync(queue.Name, Parse($"dead.letter.topic={letters.Name}"), Cancelled);
            await queue.Worker.RejectAsync(await queue.AwaitAsync(1), "bad", Cancelled);
            await UntilAsync(async () => (await letters.CountAsync()).Ready == 1);

            Assert.Equal(1, (await queue.Admin.RedriveAsync(queue.Name, cancellationToken: Cancelled)).Redriven);
        }
    }
}
