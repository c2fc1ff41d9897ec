using System.Runtime.InteropServices;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Web.Clusters;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Web.Queues;
using ClusterLog.Web.Records;

namespace ClusterLog.Gateways.Tests.Web.Queues;

public sealed class DeadLetterInboxTests : IAsyncLifetime
{
    private const int Letters = 9;

    private WebCluster _cluster = null!;
    private ClusterLogClient _client = null!;
    private Worker _worker = null!;
    private DeadLetterInbox _inbox = null!;
    private List<ConsumedRecord> _left = [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _cluster = await WebCluster.StartAsync(1, static _ => { }, isSecure: true);
        _client = Connect(new() { User = "admin", PasswordFile = _cluster.Brokers[0].Options.Authentication.AdminPasswordFile });
        await _client.Admin.CreateTopicAsync("t", new CreateTopicOptions { Config = new Dictionary<string, string> { ["max.record.bytes"] = "1KiB" } }, Token);
        await _client.Admin.CreateSubscriptionAsync("q", "t", null, Token);
        (_worker, _inbox) = (_client.OpenWorker("q"), new(_client, "q", "q.dead"));
        await using var producer = _client.CreateProducer();
        for (byte i = 0; i < Letters; i++)
        {
            RecordHeader[] headers = [new("raw", new byte[] { 0xff }), new("none", null)];
            await producer.ProduceAsync(new("t", "old"u8.ToArray()) { Key = new[] { i }, Headers = headers, Priority = 3, RoutingKey = "eu", MessageId = $"{i}" }, Token);
            await _worker.RejectAsync([await ReceiveAsync()], "bad", Token);
        }

        _left = await _client.ConsumeAsync(new ConsumeOptions { Topic = "q.dead" }, Token).Take(Letters).ToListAsync(Token);
    }

    public async ValueTask DisposeAsync()
    {
        await _worker.DisposeAsync();
        await _client.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Theory]
    [InlineData(35)]
    [Trait("Category", "Sweep")]
    public async Task Actions_InRandomOrder_AffectOnlyTheirLetterOnce(int seed)
    {
        var random = new Random(seed);
        for (var step = 0; step < Letters; step++)
        {
            var letter = _left[random.Next(_left.Count)];
            var draft = RecordDraft.OfLetter(letter);
            draft.Value.Text = "new";
            Func<Task>[] actions = [() => _inbox.RedriveEditedAsync(letter, draft, Token), () => _inbox.RedriveAsync(letter, Token), () => _inbox.PurgeAsync(letter, Token)];

            await actions[step % 3]();

            await Assert.ThrowsAsync<ClusterLogException>(actions[random.Next(3)]);
            _left.Remove(letter);
            await AssertLeftAsync();
            if (step % 3 != 2)
            {
                var work = await ReceiveAsync();
                var row = RecordRow.Of(work.Record);
                Assert.Equal((RecordRow.Of(letter).Key, step % 3 == 0 ? "new" : "old", 3, "eu"), (row.Key, row.Value, work.Record.Priority, work.Record.RoutingKey));

                // An edited copy names its original, whose topic is "t".
                (string, int?)[] identity = step % 3 == 0 ? [("clusterlog.outbox.id", 't')] : [];
                var headers = work.Record.Headers.Select(header => (header.Name, (int?)header.Value?.Span[0]));
                Assert.Equal([("raw", 0xff), ("none", null), .. identity], headers);
                await _worker.AckAsync([work], Token);
            }
        }

        Assert.Equal(0, new QueueFigures((await _client.Admin.DescribeSubscriptionAsync("q", Token)).Partitions).Depth);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task RedriveEdited_CopyIsRejected_KeepsEveryLetter()
    {
        await AssertLeftAsync();
        var draft = RecordDraft.OfLetter(_left[4]);
        draft.Value.Text = new string('x', 2_000);

        var error = await Assert.ThrowsAsync<ClusterLogException>(() => _inbox.RedriveEditedAsync(_left[4], draft, Token));

        Assert.Equal(ErrorCode.RecordTooLarge, error.Code);
        await AssertLeftAsync();
    }

    [Fact]
    public async Task RedriveEdited_LetterCannotBeRemoved_SaysSoAndStoresOneCopy()
    {
        await _client.Admin.Security.CreateUserAsync("editor", "editor-password", null, Token);
        AclEntry[] allButAlter =
        [
            new("User:editor", AclResourceType.Topic, "*", AclOperation.All),
            new("User:editor", AclResourceType.Subscription, "q.redrive", AclOperation.All),
            new("User:editor", AclResourceType.Subscription, "q", AclOperation.Read),
        ];
        AclEntry alter = new("User:editor", AclResourceType.Subscription, "q", AclOperation.Alter);
        await _client.Admin.Security.AddAclsAsync([.. allButAlter, alter], Token);
        await using var editor = Connect(new() { User = "editor", Password = "editor-password" });
        var inbox = new DeadLetterInbox(editor, "q", "q.dead");

        // A full queue holds the copy back, so that Alter is revoked after the redrive has checked its rights.
        Dictionary<string, string> depth = new() { [SubscriptionSetting.DepthRecords] = "1" };
        await _client.Admin.AlterSubscriptionAsync("q", depth, Token);
        await using var producer = _client.CreateProducer();
        await producer.ProduceAsync(new("t", "waiting"u8.ToArray()), Token);
        await WebCluster.UntilAsync(async () => (await _client.Admin.Queues.CountAsync("q", Token)).Ready == 1);
        var first = RedriveAsync();
        await WebCluster.UntilAsync(
            async () => (await _client.Admin.ListSubscriptionsAsync(Token)).Any(queue => queue.Name == "q.redrive"));
        await _client.Admin.Security.RemoveAclsAsync([alter], Token);
        await _worker.AckAsync([await ReceiveAsync()], Token);

        foreach (var error in new[] { await first, await RedriveAsync() })
        {
            var expected = $"The copy is stored at offset {Letters + 1} of t/0.";
            Assert.StartsWith(expected, error.Message, StringComparison.Ordinal);
            Assert.True(Assert.IsType<ClusterLogException>(error.InnerException).IsOutcomeUnknown);
        }

        var topic = await _client.Admin.DescribeTopicAsync("t", Token);
        Assert.Equal(Letters + 2, topic.Partitions[0].LatestOffset?.Value);
        await AssertLeftAsync();

        Task<ClusterLogException> RedriveAsync() => Assert.ThrowsAsync<ClusterLogException>(
            () => inbox.RedriveEditedAsync(_left[0], RecordDraft.OfLetter(_left[0]), Token));
    }

    [Fact]
    public async Task Redrive_PassingOverLargeLetters_SeesThemInOrderAndFreesThem()
    {
        const int count = 48, valueBytes = 512 << 10;
        await using var producer = _client.CreateProducer();
        await Task.WhenAll(Enumerable.Range(0, count).Select(_ => producer.ProduceAsync(new("q.dead", new byte[valueBytes]) { Headers = _left[0].Headers }, Token)));

        // The second run gets the letters that the first one released, which it has to sort.
        for (var run = 0; run < 2; run++)
        {
            List<WeakReference> seen = [];
            await _client.Admin.RedriveAsync("q", new() { Where = PassOver }, Token);
            Assert.Equal(Letters + count, seen.Count);

            bool PassOver(ConsumedRecord letter)
            {
                Assert.True(MemoryMarshal.TryGetArray(letter.Value!.Value, out var value));
                Assert.Equal((seen.Count, seen.Count < Letters ? 3 : valueBytes), (letter.Offset.Value, value.Count));
                seen.Add(new(value.Array));
                if (seen.Count == Letters + count)
                {
                    GC.Collect();
                    Assert.Contains(seen.Skip(Letters), buffer => !buffer.IsAlive);
                }

                return false;
            }
        }
    }

    private ClusterLogClient Connect(Credentials credentials) => new(new()
    {
        Bootstrap = [_cluster.Brokers[0].Options.ClientListen.ToString()],
        Tls = new() { Enabled = true, CaFile = _cluster.Brokers[0].Options.Tls.CaFile },
        Credentials = credentials,
    });

    private async Task AssertLeftAsync() =>
        Assert.Equal(_left.Select(letter => ("bad", RecordRow.Of(letter))), await _inbox.ListAsync(Token));

    private async Task<LeasedRecord> ReceiveAsync() => Assert.Single(await _worker.ReceiveAsync(Letters, TimeSpan.FromSeconds(60), Token));
}
