using System.Collections.Concurrent;
using System.Text;
using ClusterLog.Client.Provisioning.Exporting;
using ClusterLog.Protocol;
using static ClusterLog.Client.Testing.Tests.Outboxes.Shop;

namespace ClusterLog.Client.Testing.Tests;

/// <summary>A group's dead letters are listed, redriven and purged as a subscription's are.</summary>
[Trait("Category", "Sweep")]
public sealed class GroupLetterTests : IAsyncLifetime
{
    private const int TimeoutMs = 120_000;
    private const string Group = "billing";

    private static readonly string Source = DeadLetters.OfGroup(Group);

    private readonly ConcurrentQueue<ConsumedRecord> _handled = [];
    private TestCluster _cluster = null!;
    private ClusterLogClient _client = null!;
    private Producer _producer = null!;

    private Admin Admin => _client.Admin;

    public async ValueTask InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(new() { Topics = ["orders", "refunds"] }, Token);
        _client = _cluster.CreateClient();
        _producer = _client.CreateProducer();
        await Admin.CreateTopicAsync("billing.dead", 2, cancellationToken: Token);
        await Admin.SetGroupOffsetsAsync(Group, [new(new("orders", 0), StartPosition.Earliest)], false, Token);
    }

    public async ValueTask DisposeAsync()
    {
        await _producer.DisposeAsync();
        await _client.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Theory(Timeout = TimeoutMs)]
    [InlineData(null)]
    [InlineData(4)]
    public async Task Redrive_GivesTheGroupItsOriginal_AndNobodyElseAnything(int? workers)
    {
        var isBroken = true;
        ConsumedRecord original = default;
        await using var member = Start("orders", workers, async (consumer, record) =>
        {
            if (isBroken && Text(record) == "bad")
            {
                original = record;
                throw new IOException("no bank", new TimeoutException("the cause"));
            }

            await consumer.CommitAsync(record, Token);
        });
        var bad = new ProducerRecord("orders", "bad"u8.ToArray())
        {
            Key = "k"u8.ToArray(),
            MessageId = "order-1",
            Headers = [RecordHeader.Text("tenant", "7")],
        };
        await _producer.ProduceAsync(bad, Token);
        await _producer.ProduceAsync(new("orders", "good"u8.ToArray()) { Key = bad.Key }, Token);
        await UntilAsync(() => Task.FromResult(_handled.Count == 1));

        Assert.Equal(new(Group, "billing.dead", Count: 1, Unhandled: 0), await SummaryAsync());
        var letter = await Admin.ReadDeadLettersAsync(Source, Token).SingleAsync(Token);
        Assert.Matches("(?s)no bank.*the cause.*GroupLetterTests", letter.GetHeader("clusterlog.failed.exception"));

        isBroken = false;
        Assert.Equal(new RedriveResult(1, 0), await Admin.RedriveAsync(Source, null, Token));
        await UntilAsync(async () => await SummaryAsync() is { Count: 0, Unhandled: 0 });

        Assert.Equal(["good", "bad"], _handled.Select(Text));
        Assert.Equal(Describe(original), Describe(_handled.Last()));
        var stored = _client.ConsumeAsync(new() { Topic = "orders", UntilEnd = true }, Token);
        Assert.Equal(2, await stored.CountAsync(Token));
        Assert.Equal(2, member.Consumer.Assignment.Single().CommittedOffset?.Value);
        var job = Assert.Single(await Admin.Redrives.ListAsync(Source, Token));
        Assert.Equal((Source, RedriveState.Completed, 1), (job.Subscription, job.State, job.Redriven));

        static string Describe(ConsumedRecord record) =>
            $"{record.Partition} {record.TopicId} {record.Offset} {record.Timestamp:O} {record.MessageId} "
            + $"{Encoding.UTF8.GetString(record.Key!.Value.Span)} "
            + $"{string.Join(',', record.Headers.Select(one => one.Name))}";
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Redrive_WaitsForAMemberThatHasThePartition_AndOutlivesOneThatStops()
    {
        await WriteReleasedLetterAsync("orders", 3, "order", partition: 0);
        await WriteReleasedLetterAsync("refunds", 4, "refund", partition: 1);
        Assert.Equal(new RedriveResult(2, 0), await Admin.RedriveAsync(Source, null, Token));
        Assert.Equal(new(Group, "billing.dead", Count: 0, Unhandled: 2), await SummaryAsync());

        // This member reads other topics than the next, and is stopped inside its handler.
        var entered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using (var stuck = Start("orders", hangs: entered))
        {
            await entered.Task.WaitAsync(Token);
        }

        await using var orders = Start("orders");
        await UntilAsync(async () => await SummaryAsync() is { Unhandled: 1 });
        Assert.Equal(["orders/0@3 order"], _handled.Select(Position));

        await using var refunds = Start("refunds");
        await UntilAsync(async () => await SummaryAsync() is { Unhandled: 0 });
        Assert.Equal(["orders/0@3 order", "refunds/0@4 refund"], _handled.Select(Position));

        static string Position(ConsumedRecord record) => $"{record.Partition}@{record.Offset} {Text(record)}";
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Redrive_OfARecordThatFailsAgain_MakesANewLetterThatCanBeRedriven()
    {
        var failures = 0;
        await using var member = Start(
            "orders", null, (_, _) => ++failures == 1 ? throw new IOException("again") : Task.CompletedTask);
        await WriteReleasedLetterAsync("orders", 3, "order", partition: 0);

        await Admin.RedriveAsync(Source, null, Token);
        await UntilAsync(async () => await SummaryAsync() is { Count: 1, Unhandled: 0 });
        var letter = await Admin.ReadDeadLettersAsync(Source, Token).SingleAsync(Token);
        Assert.Equal("orders", letter.GetHeader("clusterlog.failed.topic"));
        Assert.Equal("IOException: again", letter.GetHeader("clusterlog.failed.reason"));

        await Admin.RedriveAsync(Source, null, Token);
        await UntilAsync(async () => await SummaryAsync() is { Count: 0, Unhandled: 0 });
        Assert.Equal(3, Assert.Single(_handled).Offset.Value);
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task GroupAndSubscription_OfOneName_EachTouchOnlyTheirOwnLetters()
    {
        await Admin.CreateSubscriptionAsync(Group, "orders", cancellationToken: Token);
        await _producer.ProduceAsync(new("orders", "of the queue"u8.ToArray()), Token);
        await using var worker = _client.OpenWorker(Group);
        await worker.RejectAsync(await worker.ReceiveAsync(1, cancellationToken: Token), "no", Token);
        await WriteReleasedLetterAsync("orders", 0, "first", partition: 0);
        await WriteReleasedLetterAsync("orders", 1, "second", partition: 0);
        await WriteReleasedLetterAsync("orders", 2, "of another group", partition: 0, ("group", "shipping"));
        await UntilAsync(async () => await Admin.ReadDeadLettersAsync(Group, Token).AnyAsync(Token));

        Assert.Equal(["first", "second"], await ValuesAsync(Source));
        Assert.Equal(1, (await Admin.RedriveAsync(Source, new() { RecordsMax = 1 }, Token)).Redriven);
        Assert.Equal(["of the queue"], await ValuesAsync(Group));
        Assert.Equal(1, (await Admin.RedriveAsync(Group, null, Token)).Redriven);
        Assert.Equal(["second"], await ValuesAsync(Source));
        Assert.Equal(1, await Admin.PurgeDeadLettersAsync(Source, Token));

        Assert.Equal(new(Group, "billing.dead", Count: 0, Unhandled: 1), await SummaryAsync());
        Assert.Equal([Group], (await Admin.ListDeadLettersAsync(Token)).Select(static one => one.Subscription));
        Assert.Equal(Group, await Admin.FindLetterSourceAsync(Group, Token));
        await Admin.DeleteSubscriptionAsync(Group, Token);
        Assert.Equal(Source, await Admin.FindLetterSourceAsync(Group, Token));
    }

    [Theory(Timeout = TimeoutMs)]
    [InlineData("range", "0-3/8", "only a part")]
    [InlineData("content", "omitted", "no copy")]
    public async Task Redrive_OfALetterWithoutItsWholeRecord_KeepsItAndRedrivesTheRest(
        string header, string value, string expected)
    {
        await WriteReleasedLetterAsync("orders", 0, "half", partition: 0, (header, value));
        await WriteReleasedLetterAsync("orders", 1, "whole", partition: 0);

        var error = await Assert.ThrowsAsync<ClusterLogException>(() => Admin.RedriveAsync(Source, null, Token));

        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
        Assert.Equal(["half"], await ValuesAsync(Source));
        Assert.Equal(1, (await SummaryAsync()).Unhandled);
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Redrive_WithAKeyInATopicThatNobodyReads_HoldsUpNoOtherTopic()
    {
        await WriteReleasedLetterAsync("refunds", 0, "waits", 0);
        await WriteReleasedLetterAsync("orders", 0, "goes", 0);
        await using var member = Start("orders");

        await Admin.RedriveAsync(Source, null, Token);

        await UntilAsync(async () => await SummaryAsync() is { Count: 0, Unhandled: 1 });
        Assert.Equal("a/b"u8.ToArray(), Assert.Single(_handled).Key!.Value.ToArray());
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Redrive_CreatesAQueueThatPatternsAndExportsLeaveOut_UnlikeAUsersOfSuchAName()
    {
        await Admin.CreateTopicAsync("mine._redriven", 1, cancellationToken: Token);
        await Admin.CreateSubscriptionAsync("own._redriven", "*._redriven", cancellationToken: Token);
        await WriteReleasedLetterAsync("orders", 0, "order", partition: 0);

        await Admin.RedriveAsync(Source, null, Token);

        var pattern = await Admin.DescribeSubscriptionAsync("own._redriven", Token);
        Assert.Equal("mine._redriven", Assert.Single(pattern.Partitions).Topic);
        var exported = (await new Exporter(Admin, "").ExportAsync(["topics", "queues"], Token)).ToJsonString();
        Assert.Contains("mine._redriven", exported, StringComparison.Ordinal);
        Assert.Contains("own._redriven", exported, StringComparison.Ordinal);
        Assert.DoesNotContain("billing._redriven", exported, StringComparison.Ordinal);
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Redrive_WhileAUsersQueueHasTheName_IsRefused_AndThatQueueKeepsItsOwnRedrives()
    {
        const string Own = "billing._redriven";
        await Admin.CreateTopicAsync(Own, 1, cancellationToken: Token);
        await Admin.CreateSubscriptionAsync(Own, Own, cancellationToken: Token);
        await _producer.ProduceAsync(new(Own, "mine"u8.ToArray()), Token);
        await WriteReleasedLetterAsync("orders", 0, "order", partition: 0);

        var error = await Assert.ThrowsAsync<ClusterLogException>(() => Admin.RedriveAsync(Source, null, Token));

        Assert.Contains($"needs the name of topic '{Own}'", error.Message, StringComparison.Ordinal);
        Assert.Equal(new(Group, "billing.dead", Count: 1, Unhandled: 0), await SummaryAsync());
        await using var worker = _client.OpenWorker(Own);
        await worker.RejectAsync(await worker.ReceiveAsync(1, cancellationToken: Token), "no", Token);
        await UntilAsync(async () => await ValuesAsync(Own) is ["mine"]);
        var job = await Admin.Redrives.StartAsync(Own, null, Token);
        job = await Admin.Redrives.WaitAsync(Own, job.Id, Token);
        Assert.Equal((Own, RedriveState.Completed, 1), (job.Subscription, job.State, job.Redriven));
        Assert.Equal(["order"], await ValuesAsync(Source));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task List_AfterTheGroupIsDeleted_HasItWhileItHasLetters()
    {
        await Admin.CreateSubscriptionAsync("shipping", "orders", cancellationToken: Token);
        await WriteReleasedLetterAsync("orders", 0, "order", partition: 0);

        await Admin.DeleteGroupAsync(Group, Token);

        Assert.Equal(new(Group, "billing.dead", Count: 1, Unhandled: 0), await SummaryAsync());
        Assert.Equal(Source, await Admin.FindLetterSourceAsync(Group, Token));
        await Admin.PurgeDeadLettersAsync(Source, Token);
        Assert.Empty(await Admin.ListGroupDeadLettersAsync(Token));
    }

    private async Task<GroupDeadLetterSummary> SummaryAsync() =>
        Assert.Single(await Admin.ListGroupDeadLettersAsync(Token));

    private async Task<List<string>> ValuesAsync(string source) =>
        await Admin.ReadDeadLettersAsync(source, Token).Select(Text).ToListAsync(Token);

    /// <summary>With the headers that release 0.1.0 writes.</summary>
    private async Task WriteReleasedLetterAsync(
        string topic, long offset, string value, int partition, params (string Name, string Value)[] more)
    {
        (string Name, string Value)[] headers =
        [
            ("reason", "no"), ("topic", topic), ("partition", "0"), ("offset", $"{offset}"), ("attempts", "5"), .. more,
        ];
        var letter = new ProducerRecord("billing.dead", Encoding.UTF8.GetBytes(value))
        {
            Key = "a/b"u8.ToArray(),
            Partition = partition,
            Headers = [.. headers.Select(static one => RecordHeader.Text("clusterlog.failed." + one.Name, one.Value))],
        };
        await _producer.ProduceAsync(letter, Token);
    }

    /// <summary>With <c>hangs</c>, the handler reports its start there, and ends only by its cancellation.</summary>
    private Member Start(
        string topic,
        int? workers = null,
        Func<GroupConsumer, ConsumedRecord, Task>? handle = null,
        TaskCompletionSource? hangs = null)
    {
        var consumer = _client.JoinGroup(new() { Group = Group, Topics = [topic] });
        var options = new HandlerOptions
        {
            Workers = workers,
            Retry = RetryPolicy.None,
            OnFailed = DeadLetters.To(_producer, "billing.dead"),
            StopTimeout = hangs is null ? TimeSpan.FromMinutes(1) : TimeSpan.Zero,
        };
        var stopping = new CancellationTokenSource();
        return new(consumer, stopping, consumer.ConsumeAsync(HandleAsync, options, stopping.Token));

        async Task HandleAsync(ConsumedRecord record, CancellationToken token)
        {
            Assert.Equal(topic, record.Topic);
            if (hangs is not null)
            {
                hangs.SetResult();
                await Task.Delay(Timeout.Infinite, token);
            }

            await (handle?.Invoke(consumer, record) ?? Task.CompletedTask);
            _handled.Enqueue(record);
        }
    }

    private sealed record Member(GroupConsumer Consumer, CancellationTokenSource Stopping, Task Run) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            await Stopping.CancelAsync();
            await Run;
            await Consumer.DisposeAsync();
            Stopping.Dispose();
        }
    }
}
