using System.Text;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Testing.Tests;

/// <summary>Redrive jobs, and the rule that a letter is removed only with a delivery that can still happen.</summary>
[Trait("Category", "Sweep")]
public sealed class RedriveJobTests : IAsyncLifetime
{
    private const int TimeoutMs = 180_000;
    private const string Name = "work";

    // One letter, and then a pause that outlasts any test.
    private static readonly RedriveOptions Slow = new() { Rate = 0.0001 };

    private TestCluster _cluster = null!;
    private ClusterLogClient _client = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private RedriveAdmin Jobs => _client.Admin.Redrives;

    public async ValueTask InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(cancellationToken: Token);
        _client = _cluster.CreateClient();
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Copies_AfterAGrowth_GoWhereTheirKeysAreNow()
    {
        await _client.Admin.Queues.CreateAsync("grown", cancellationToken: Token);
        await using var producer = _client.CreateProducer();
        await using var worker = _client.OpenWorker("grown");
        var records = "abcdefgh"
            .Select(key => new ProducerRecord("grown", "dead"u8.ToArray()) { Key = new[] { (byte)key } });
        foreach (var record in records)
        {
            await producer.ProduceAsync(record, Token);
            await worker.RejectAsync(await worker.ReceiveAsync(1, TimeSpan.FromMinutes(1), Token), "no", Token);
        }

        await UntilAsync(async () => (await ReadAllAsync("grown.dead")).Count == 8);
        await _client.Admin.GrowTopicAsync("grown", 4, cancellationToken: Token);
        await Task.WhenAll(records.Select(record => producer.ProduceAsync(record, Token)));

        await _client.Admin.RedriveAsync("grown", new() { Copies = true }, Token);

        var stored = (await ReadAllAsync("grown"))
            .Where(one => one is not { Partition.Partition: 0, Offset.Value: < 8 });
        Assert.All(stored.GroupBy(one => one.Key!.Value.Span[0], one => one.Partition), partitions =>
            Assert.Equal((2, 1), (partitions.Count(), partitions.Distinct().Count())));

        async Task<List<ConsumedRecord>> ReadAllAsync(string topic) =>
            await _client.ConsumeAsync(new() { Topic = topic, UntilEnd = true }, Token).ToListAsync(Token);
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Job_CallerAndBrokerDie_IsResumedAndDeliversEachLetterOnce()
    {
        // The letters wait in a queue, so the dead run leaves no leases to wait for.
        await _client.Admin.Queues.CreateAsync("dead", cancellationToken: Token);
        await CreateAsync(settings: "dead.letter.topic=dead");
        await KillAsync("a b");
        await using (var caller = _cluster.CreateClient())
        {
            await caller.Admin.Redrives.StartAsync(Name, Slow with { Copies = true, RecordsMax = 2 }, Token);
        }

        await UntilAsync(async () => (await Jobs.GetAsync(Name, 1, Token)).Redriven == 1);
        await _cluster.KillBrokerAsync();
        await _cluster.StartBrokerAsync(cancellationToken: Token);

        var job = await Jobs.WaitAsync(Name, 1, Token);
        Assert.Equal((RedriveState.Completed, 2, 2), (job.State, job.Total, job.Redriven));
        Assert.Equal(("a b", ""), (await DrainAsync(), await LettersAsync()));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Cancel_RunningJob_LeavesTheRestToTheNextOne()
    {
        await CreateAsync();
        await KillAsync("a b c");
        var first = await Jobs.StartAsync(Name, Slow, Token);
        var second = await Jobs.StartAsync(Name, new() { RecordsMax = 1 }, Token);
        await UntilAsync(async () => (await Jobs.GetAsync(Name, first.Id, Token)).Redriven == 1);
        Assert.Equal(RedriveState.Queued, (await Jobs.GetAsync(Name, second.Id, Token)).State);

        await Jobs.CancelAsync(Name, first.Id, Token);
        await Jobs.WaitAsync(Name, first.Id, Token);
        await Jobs.WaitAsync(Name, second.Id, Token);

        Assert.Equal(
            [(RedriveState.Completed, 1L), (RedriveState.Cancelled, 1L)],
            (await Jobs.ListAsync(Name, Token)).Select(static job => (job.State, job.Redriven)));
        Assert.Equal(("a b", "c"), (await DrainAsync(), await LettersAsync()));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Redrive_OriginalsAreGone_CopiesOnlyIntoATopicWithoutOtherSubscriptions()
    {
        await CreateAsync("cleanup=acked");
        await _client.Admin.CreateSubscriptionAsync("other", Name, cancellationToken: Token);
        await KillAsync("a b", deletesOriginals: true);
        Assert.Equal(new RedriveResult(0, 2), await RedriveAsync());

        await _client.Admin.DeleteSubscriptionAsync("other", Token);
        Assert.Equal(new RedriveResult(2, 0), await RedriveAsync());
        Assert.Equal(("a b", ""), (await DrainAsync(), await LettersAsync()));
        Assert.Equal(2, (await Jobs.ListAsync(Name, Token)).Count);
    }

    [Theory(Timeout = TimeoutMs)]
    [InlineData("ttl=200ms", null)]
    [InlineData("", 200)]
    public async Task Redrive_OriginalHasExpired_KeepsItsLetter(string settings, int? expireAfterMs)
    {
        await CreateAsync(settings: $"discards=dead-letter {settings}");
        await using var producer = _client.CreateProducer();
        var life = expireAfterMs is { } ms ? TimeSpan.FromMilliseconds(ms) : (TimeSpan?)null;
        await producer.ProduceAsync(new ProducerRecord(Name, "a"u8.ToArray()) { ExpireAfter = life }, Token);
        await UntilAsync(async () => await LettersAsync() == "a");
        await _client.Admin.AlterSubscriptionAsync(Name, Parse("discards=drop"), Token);

        Assert.Equal(new RedriveResult(0, 1), await RedriveAsync());
        Assert.Equal("a", await LettersAsync());
    }

    [Theory(Timeout = TimeoutMs)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Redrive_SubscriptionCreatedAgainWithAFilter_DeliversTheRecordOrKeepsItsLetter(bool copies)
    {
        await CreateAsync();
        await KillAsync("a");
        await _client.Admin.DeleteSubscriptionAsync(Name, Token);
        await _client.Admin.CreateSubscriptionAsync(Name, Name, new() { Settings = Parse("filter=tenant=7") }, Token);

        var result = await RedriveAsync(new() { Copies = copies });

        // An original that the subscription has already passed is requeued without being filtered again.
        Assert.Equal(result.Redriven == 1 ? ("a", "") : ("", "a"), (await DrainAsync(), await LettersAsync()));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Redrive_MoreCopiesThanADroppingQueueHolds_WaitsForRoom()
    {
        await CreateAsync("cleanup=acked");
        await KillAsync("a b c d e", deletesOriginals: true);
        await _client.Admin.AlterSubscriptionAsync(Name, Parse("depth.records=2 overflow=drop-oldest"), Token);
        var job = await Jobs.StartAsync(Name, cancellationToken: Token);
        await UntilAsync(async () => (await Jobs.GetAsync(Name, job.Id, Token)).Redriven > 0);
        await UntilAsync(async () => await LettersAsync() != "a b c d e");
        Assert.Equal("c d e", await LettersAsync());

        List<string> received = [];
        await UntilAsync(async () =>
        {
            received.AddRange((await DrainAsync()).Split(' ', StringSplitOptions.RemoveEmptyEntries));
            return received.Count == 5;
        });
        Assert.Equal("a b c d e", string.Join(' ', received));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Redrive_CopiesIntoATopicThatIsFullByAge_FailsAfterTheRequestTimeoutAndKeepsTheLetter()
    {
        await CreateAsync();
        await KillAsync("a");
        await _client.Admin.AlterTopicAsync(Name, Parse("depth.age=1s"), Token);
        await UntilFullAsync();
        await using var client = _cluster.CreateClient(
            static options => options.RequestTimeout = TimeSpan.FromSeconds(5));
        var inThisProcess = new RedriveOptions { Copies = true, Where = static _ => true };

        var error = await Assert.ThrowsAsync<ClusterLogException>(
            () => client.Admin.RedriveAsync(Name, inThisProcess, Token));

        // The broker's refusal itself: an expired delivery timeout would wrap it.
        Assert.Equal(ErrorCode.QueueFull, error.Code);
        Assert.StartsWith($"{Name}/0 is full", error.Message, StringComparison.Ordinal);
        Assert.Equal("a", await LettersAsync());
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Redrive_ConcurrentCallersWithDelegates_CopyEachLetterOnce()
    {
        await _client.Admin.Queues.CreateAsync("dead", cancellationToken: Token);
        await CreateAsync(settings: "dead.letter.topic=dead");
        await KillAsync("a b c");
        var options = new RedriveOptions { Copies = true, Where = static letter => letter.Value is not null };

        await Task.WhenAll(RedriveAsync(options), RedriveAsync(options));

        Assert.Equal(("a b c", ""), (await DrainAsync(), await LettersAsync()));
        Assert.Empty(await Jobs.ListAsync(Name, Token));
    }

    internal static Dictionary<string, string> Parse(string settings) => settings
        .Split(' ', StringSplitOptions.RemoveEmptyEntries)
        .Select(static setting => setting.Split('=', 2))
        .ToDictionary(static parts => parts[0], static parts => parts[1]);

    private static string Join(IEnumerable<ConsumedRecord> records) =>
        string.Join(' ', records.Select(static record => Encoding.UTF8.GetString(record.Value!.Value.Span)));

    internal static async Task UntilAsync(Func<Task<bool>> condition)
    {
        while (!await condition())
        {
            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, Token);
        }
    }

    private Task<RedriveResult> RedriveAsync(RedriveOptions? options = null) =>
        _client.Admin.RedriveAsync(Name, options, Token);

    private async Task CreateAsync(string config = "", string settings = "")
    {
        await _client.Admin.CreateTopicAsync(
            Name, new CreateTopicOptions { Partitions = 1, Config = Parse(config) }, Token);
        await _client.Admin.CreateSubscriptionAsync(Name, Name, new() { Settings = Parse(settings) }, Token);
    }

    /// <summary>Produces and rejects records, and waits for their letters.</summary>
    private async Task KillAsync(string values, bool deletesOriginals = false)
    {
        await using var producer = _client.CreateProducer();
        await using var worker = _client.OpenWorker(Name);
        foreach (var value in values.Split(' '))
        {
            await producer.ProduceAsync(new ProducerRecord(Name, Encoding.UTF8.GetBytes(value)), Token);
            await worker.RejectAsync(await worker.ReceiveAsync(1, TimeSpan.FromMinutes(2), Token), "no", Token);
        }

        await UntilAsync(async () => await LettersAsync() == values
            && (await _client.Admin.DescribeSubscriptionAsync(Name, Token)).Partitions is [{ Dead: 0 }]);
        if (deletesOriginals)
        {
            await _client.Admin.TrimTopicAsync(Name, StartPosition.Latest, cancellationToken: Token);
        }
    }

    private async Task UntilFullAsync()
    {
        await using var producer = _client.CreateProducer(new() { DeliveryTimeout = TimeSpan.FromSeconds(1) });
        await UntilAsync(async () =>
            await Record.ExceptionAsync(() => producer.ProduceAsync(new(Name, "x"u8.ToArray()), Token))
                is ClusterLogException { Code: ErrorCode.QueueFull });
    }

    private async Task<string> LettersAsync() =>
        Join(await _client.Admin.ReadDeadLettersAsync(Name, Token).ToListAsync(Token));

    private async Task<string> DrainAsync()
    {
        await using var worker = _client.OpenWorker(Name);
        List<ConsumedRecord> all = [];
        while (await worker.ReceiveAsync(100, TimeSpan.Zero, Token) is { Count: > 0 } received)
        {
            await worker.AckAsync(received, Token);
            all.AddRange(received.Select(static one => one.Record));
        }

        return Join(all);
    }
}
