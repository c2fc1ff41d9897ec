using System.Text;
using ClusterLog.Protocol;
using Settings = System.Collections.Generic.Dictionary<string, string>;

namespace ClusterLog.Client.Testing.Tests;

/// <summary>Cancelling and rescheduling delayed records, with real brokers.</summary>
public sealed class DelayAdminTests : IAsyncLifetime
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private TestCluster _cluster = null!;
    private ClusterLogClient _client = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private Admin Admin => _client.Admin;

    public async ValueTask InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(new TestClusterOptions { Topics = ["t"] }, Token);
        _client = _cluster.CreateClient();
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task Cancel_WithSeveralSubscriptions_HoldsForLaterOnesAndSeeksButNotForConsumers()
    {
        await SubscribeAsync("first");
        await SubscribeAsync("others", (SubscriptionSetting.RoutingKeys, "other"));
        var sent = await ProduceAsync(Delayed("a"), Delayed("b"), Record("c") with { RoutingKey = "other" });
        Assert.Equal("c", await TakeAsync("others", 1));

        var result = await Admin.Delays.CancelAsync(sent[0], Token);
        Assert.Equal((DelayOutcome.Cancelled, true, 0), (result.Outcome, result.IsInTime, result.Offset!.Value.Value));
        var refused = await Admin.Delays.RescheduleAsync(sent[0], TimeSpan.Zero, Token);
        Assert.Equal((DelayOutcome.Cancelled, false), (refused.Outcome, refused.IsInTime));
        Assert.True((await Admin.Delays.RescheduleAsync(sent[1], TimeSpan.Zero, Token)).IsInTime);

        Assert.Equal("bc", await TakeAsync("first", 2));
        Assert.Equal(DelayOutcome.TooLate, (await Admin.Delays.CancelAsync(sent[1], Token)).Outcome);
        Assert.Equal(DelayOutcome.NotFound, (await Admin.Delays.CancelAsync(sent[2], Token)).Outcome);
        Assert.Equal(DelayOutcome.NotFound, (await Admin.Delays.CancelAsync(At(99), Token)).Outcome);
        await Admin.SeekSubscriptionAsync("first", StartPosition.Earliest, cancellationToken: Token);
        await SubscribeAsync("later");
        foreach (var name in new[] { "first", "later" })
        {
            Assert.Equal("bc", await TakeAsync(name, 2));
            Assert.Empty(await PeekDelayedAsync(name));
        }

        Assert.Equal(3, await _client.GetLog("t").ReadAsync(new(), Token).CountAsync(Token));
    }

    [Fact]
    public async Task Reschedule_EarlierAndLater_KeepsPrioritiesAndSurvivesARestart()
    {
        await SubscribeAsync("work");
        var sent = await ProduceAsync(
            Record("a") with { DeliverAt = DateTimeOffset.UnixEpoch.AddDays(1) },
            Delayed("b"),
            Delayed("c") with { Priority = 9 },
            Delayed("d"));
        Assert.Equal(3, (await PeekDelayedAsync("work")).Count);
        var later = new DateTimeOffset(2200, 1, 1, 0, 0, 0, TimeSpan.Zero);

        await Admin.Delays.RescheduleAsync(sent[0], later, Token);
        await Admin.Delays.RescheduleAsync(sent[1], TimeSpan.Zero, Token);
        await Admin.Delays.RescheduleAsync(sent[2], DateTimeOffset.MinValue, Token);
        await Admin.Delays.CancelAsync(sent[3], Token);

        for (var life = 0; life < 2; life++)
        {
            var delayed = Assert.Single(await PeekDelayedAsync("work"));
            Assert.Equal((0, later), (delayed.Record.Offset.Value, delayed.At));
            Assert.Equal(new QueueDepth(2, 1, 0, 0, 0), await Admin.Queues.CountAsync("work", Token));
            if (life == 0)
            {
                await _cluster.StopBrokerAsync();
                await _cluster.StartBrokerAsync(1, Token);
            }
        }

        Assert.Equal("cb", await TakeAsync("work", 2));
    }

    [Fact]
    public async Task Reschedule_InKeyOrder_StillWaitsForTheKey()
    {
        await SubscribeAsync("work", (SubscriptionSetting.Order, "key"));
        var key = "k"u8.ToArray();
        var sent = await ProduceAsync(Delayed("a") with { Key = key }, Record("b") with { Key = key }, Delayed("c"));
        await using var worker = _client.OpenWorker("work");
        var held = await worker.ReceiveAsync(1, Patience, Token);

        await Admin.Delays.RescheduleAsync(sent[0], TimeSpan.Zero, Token);
        await Admin.Delays.RescheduleAsync(sent[2], TimeSpan.Zero, Token);

        Assert.Equal("c", await TakeAsync("work", 1));
        await worker.AckAsync(held, Token);
        Assert.Equal("a", await TakeAsync("work", 1));
    }

    [Fact]
    public async Task Cancel_ByMessageId_FindsEveryRecordInAGrownTopicWithoutTheIndex()
    {
        var settings = new Settings { [TopicSetting.DeduplicationWindow] = "0" };
        await Admin.AlterTopicAsync("t", settings, cancellationToken: Token);
        await SubscribeAsync("work");
        var record = Delayed("a") with { MessageId = "id" };
        await ProduceAsync(record with { Timestamp = DateTimeOffset.UtcNow.AddSeconds(-5) }, Delayed("b"));
        await ProduceAsync(Record(new string('x', 900_000)), Record(new string('y', 900_000)));
        await Admin.GrowTopicAsync("t", 2, cancellationToken: Token);
        await ProduceAsync(record with { Partition = 1 });

        var result = await Admin.Delays.CancelAsync(DelayedRecord.WithMessageId("t", "id"), Token);

        Assert.Equal((true, 1), (result.IsInTime, result.Partition!.Value.Partition));
        Assert.Equal(1, Assert.Single(await PeekDelayedAsync("work")).Record.Offset.Value);
        var missing = await Admin.Delays.CancelAsync(DelayedRecord.WithMessageId("t", "other"), Token);
        Assert.Equal((DelayOutcome.NotFound, false, null), (missing.Outcome, missing.IsInTime, missing.Offset));
        await AssertRefusedAsync(
            "1 to 255 bytes", Admin.Delays.CancelAsync(DelayedRecord.WithMessageId("t", new('x', 256)), Token));
    }

    [Fact]
    public async Task Reschedule_BeyondTheRecordsExpiry_IsRefused()
    {
        await SubscribeAsync("work");
        var sent = await ProduceAsync(Delayed("a") with { ExpireAfter = 2 * Day });

        await AssertRefusedAsync("expires at", Admin.Delays.RescheduleAsync(sent[0], 3 * Day, Token));

        await Admin.Delays.RescheduleAsync(sent[0], TimeSpan.Zero, Token);
        Assert.Equal("a", await TakeAsync("work", 1));
        Assert.Equal(DelayOutcome.TooLate, (await Admin.Delays.RescheduleAsync(sent[0], 3 * Day, Token)).Outcome);
    }

    [Fact]
    public async Task Cancel_InAnOpenTransaction_HoldsAfterTheCommit()
    {
        await SubscribeAsync("work");
        await using var producer = _client.CreateTransactionalProducer("x");
        await using var transaction = await producer.BeginTransactionAsync(Token);
        var report = await transaction.ProduceAsync(Delayed("a"), Token);
        await transaction.ProduceAsync(Record("b"), Token);

        Assert.True((await Admin.Delays.CancelAsync(At(report.Offset.Value), Token)).IsInTime);
        await transaction.CommitAsync(Token);

        Assert.Equal("b", await TakeAsync("work", 1));
        Assert.Empty(await PeekDelayedAsync("work"));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Reschedule_BeyondTheRetentionTime_KeepsTheRecord()
    {
        await SubscribeAsync("work");
        var overdue = Record("a") with { DeliverAt = DateTimeOffset.UnixEpoch.AddDays(1) };
        var sent = await ProduceAsync(overdue, overdue);
        await Admin.Delays.RescheduleAsync(sent[0], Day, Token);

        await Admin.AlterTopicAsync("t", new Settings { [TopicSetting.RetentionTime] = "1s" }, Token);
        await UntilAsync(async () => (await Admin.Queues.CountAsync("work", Token)).Ready == 0);

        Assert.Equal(DelayOutcome.TooLate, (await Admin.Delays.CancelAsync(sent[1], Token)).Outcome);
        Assert.True((await Admin.Delays.RescheduleAsync(sent[0], TimeSpan.Zero, Token)).IsInTime);
        Assert.Equal("a", await TakeAsync("work", 1));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Cancel_InAQueue_FreesTheRecordAndKeepsItsAnswer()
    {
        await Admin.Queues.CreateAsync("q", new() { Partitions = 1 }, Token);
        var sent = await ProduceAsync(Delayed("a") with { Topic = "q" });
        Assert.Single(await PeekDelayedAsync("q"));

        await Admin.Delays.CancelAsync(sent[0], Token);
        await UntilAsync(async () => (await _client.GetLog("q").DescribeAsync(Token)).FirstOffset == 1);

        Assert.Equal(DelayOutcome.Cancelled, (await Admin.Delays.CancelAsync(sent[0], Token)).Outcome);
    }

    [Fact]
    public async Task Cancel_InAFullQueue_MakesRoom()
    {
        await SubscribeAsync("work", (SubscriptionSetting.DepthRecords, "2"));
        foreach (var record in await ProduceAsync(Delayed("a"), Delayed("b")))
        {
            await Admin.Delays.CancelAsync(record, Token);
        }

        await ProduceAsync(Record("c"));

        Assert.Equal("c", await TakeAsync("work", 1));
    }

    private static ProducerRecord Record(string value) => new("t", Encoding.UTF8.GetBytes(value)) { Partition = 0 };

    private static ProducerRecord Delayed(string value) => Record(value) with { DeliverAfter = Day };

    private static DelayedRecord At(long offset) => DelayedRecord.At(new("t", 0), new(offset));

    private static async Task AssertRefusedAsync(string text, Task call)
    {
        var error = await Assert.ThrowsAsync<ClusterLogException>(() => call);
        Assert.Equal(ErrorCode.InvalidArgument, error.Code);
        Assert.Contains(text, error.Message, StringComparison.Ordinal);
    }

    private static async Task UntilAsync(Func<Task<bool>> condition)
    {
        using var patience = new CancellationTokenSource(Patience);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (!await condition())
        {
            await timer.WaitForNextTickAsync(patience.Token);
        }
    }

    private async Task SubscribeAsync(string name, params (string Name, string Value)[] settings) =>
        await Admin.CreateSubscriptionAsync(
            name, "t", new() { Settings = settings.ToDictionary() }, cancellationToken: Token);

    private Task<IReadOnlyList<PeekedRecord>> PeekDelayedAsync(string name) =>
        Admin.PeekAsync(name, new PeekOptions { State = WorkState.Delayed }, Token);

    private async Task<List<DelayedRecord>> ProduceAsync(params ProducerRecord[] records)
    {
        await using var producer = _client.CreateProducer();
        List<DelayedRecord> sent = [];
        foreach (var record in records)
        {
            var report = await producer.ProduceAsync(record, Token);
            sent.Add(DelayedRecord.At(report.Partition, report.Offset));
        }

        return sent;
    }

    /// <summary>Receives and acknowledges one record at a time, so that their order shows.</summary>
    private async Task<string> TakeAsync(string name, int count)
    {
        await using var worker = _client.OpenWorker(name);
        var values = "";
        for (var i = 0; i < count; i++)
        {
            var leased = await worker.ReceiveAsync(1, Patience, Token);
            values += Encoding.UTF8.GetString(Assert.Single(leased).Record.Value!.Value.Span);
            await worker.AckAsync(leased, Token);
        }

        return values;
    }
}
