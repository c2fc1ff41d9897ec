using ClusterLog.Protocol;

namespace ClusterLog.Client.Testing.Tests.Transactions;

public sealed class TransactionTests : TransactionTestBase
{
    [Fact]
    public async Task Readers_SeeCommittedRecordsOnly_AlsoAfterARestart()
    {
        await Client.Admin.CreateSubscriptionAsync("queue", "out", cancellationToken: Token);
        await CommitAsync(Record("a"));
        await (await OpenAsync(Record("disposed"))).DisposeAsync();
        var open = await OpenAsync(Record("b"));
        await using var plain = Client.CreateProducer();
        await plain.ProduceAsync(Record("c"), Token);
        Assert.Equal("a", await ReadAsync());

        await Cluster.StopBrokerAsync();
        await Cluster.StartBrokerAsync(cancellationToken: Token);
        Assert.Equal("a", await ReadAsync());
        await using var worker = Client.OpenWorker("queue");
        var leased = (await worker.ReceiveAsync(10, cancellationToken: Token)).ToList();
        Assert.Equal("a", Text(Assert.Single(leased).Record));
        Assert.Empty(await worker.ReceiveAsync(10, TimeSpan.Zero, Token));

        await open.EnqueueAsync(Record("other", "in"), Token);
        await open.CommitAsync(Token);
        await AbortAsync(Record("trailing"));
        Assert.Equal(("a b c", "other"), (await ReadAsync(), await ReadAsync("in")));
        while (leased.Count < 3)
        {
            leased.AddRange(await worker.ReceiveAsync(10, cancellationToken: Token));
        }

        Assert.Equal(["a", "b", "c"], leased.Select(one => Text(one.Record)));
        await worker.AckAsync(leased, Token);
        await UntilAsync(async () => (await Client.Admin.DescribeSubscriptionAsync("queue", Token)).Partitions.All(one => one.LowWatermark == one.HighWatermark));
    }

    [Fact]
    public async Task Get_IgnoresOpenAndAbortedRecords()
    {
        await Client.Admin.CreateTopicAsync("table", new CreateTopicOptions { Config = new Dictionary<string, string> { ["cleanup"] = "compact" } }, Token);
        await CommitAsync(Record("a", "table"));
        await AbortAsync(Record("aborted", "table"));
        var open = await OpenAsync(Record("b", "table"));
        Assert.Equal("a", Text((await Client.GetAsync("table", "key"u8.ToArray(), Token))!.Value));
        await open.CommitAsync(Token);
        Assert.Equal("a b", await ReadAsync("table"));
        Assert.Equal("b", Text((await Client.GetAsync("table", "key"u8.ToArray(), Token))!.Value));
    }

    [Fact]
    public async Task MessageId_OfAnAbortedRecord_IsFreeAgain()
    {
        var config = new Dictionary<string, string> { [TopicSetting.DeduplicationWindow] = "10m" };
        await Client.Admin.CreateTopicAsync("once", new CreateTopicOptions { Config = config }, Token);
        await AbortAsync(Record("aborted", "once") with { MessageId = "id" });
        await CommitAsync(Record("first", "once") with { MessageId = "id" });
        await CommitAsync(Record("duplicate", "once") with { MessageId = "id" });
        Assert.Equal("first", await ReadAsync("once"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Commit_AfterATakeover_IsFenced(bool successorCommitsFirst)
    {
        var zombie = await OpenAsync(Record("zombie"));
        await using var successor = Client.CreateTransactionalProducer("app");
        var next = await OpenAsync(Record("next"), successor);
        await (successorCommitsFirst ? next.CommitAsync(Token) : Task.CompletedTask);
        await AssertFailsAsync(zombie, TransactionOutcome.Fenced, ErrorCode.ProducerFenced);
        Assert.Equal(TransactionOutcome.Fenced, (await Assert.ThrowsAsync<TransactionException>(() => App.BeginTransactionAsync(Token))).Outcome);
        await next.CommitAsync(Token);
        Assert.Equal("next", await ReadAsync());
    }

    [Fact]
    public async Task Commit_AfterTheTimeout_IsAborted()
    {
        await using var slow = Client.CreateTransactionalProducer("slow", new() { Timeout = TimeSpan.FromMilliseconds(200) });
        var transaction = await slow.BeginTransactionAsync(Token);
        await transaction.EnqueueAsync(Record("early"), Token);
        await UntilAsync(async () => (await Client.Admin.Transactions.DescribeAsync("slow", Token)).Phase == TransactionPhase.Aborted);
        await transaction.EnqueueAsync(Record("late"), Token);
        await AssertFailsAsync(transaction, TransactionOutcome.Aborted, ErrorCode.TransactionNotOpen);
        await CommitAsync(Record("a"));
        Assert.Equal("a", await ReadAsync());
    }

    [Fact]
    public async Task Commit_AfterAnyFailedRecord_IsAborted()
    {
        await Client.Admin.CreateTopicAsync("small", new CreateTopicOptions { Config = new Dictionary<string, string> { ["max.record.bytes"] = "2048" } }, Token);
        var rejected = await OpenAsync(Record("x", "small"));
        await rejected.EnqueueAsync(Record(new string('x', 5_000), "small"), Token);
        await rejected.EnqueueAsync(Record("y", "small"), Token);
        await AssertFailsAsync(rejected, TransactionOutcome.Aborted, ErrorCode.RecordTooLarge);

        var misrouted = await OpenAsync(Record("z", "small"));
        await Assert.ThrowsAsync<ClusterLogException>(() => misrouted.ProduceAsync(Record("z") with { Partition = 7 }, Token));
        await Assert.ThrowsAsync<InvalidOperationException>(() => App.BeginTransactionAsync(Token));
        await AssertFailsAsync(misrouted, TransactionOutcome.Aborted, ErrorCode.UnknownPartition);

        await (await App.BeginTransactionAsync(Token)).CommitAsync(Token);
        var next = await OpenAsync(Record("a", "small"));
        await Assert.ThrowsAsync<InvalidOperationException>(() => misrouted.ProduceAsync(Record("late", "small"), Token));
        await next.CommitAsync(Token);
        Assert.Equal("a", await ReadAsync("small"));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task End_WithoutACoordinator_IsResolvedLater()
    {
        await using var client = Cluster.CreateClient(options => options.RequestTimeout = TimeSpan.FromSeconds(3));
        await using var committer = client.CreateTransactionalProducer("committer");
        await using var aborter = client.CreateTransactionalProducer("aborter");
        await CommitAsync(Record("a"));
        var (unknown, aborted) = (await OpenAsync(Record("b"), committer), await OpenAsync(Record("aborted"), aborter));
        await Cluster.KillBrokerAsync();
        var aborting = aborted.AbortAsync(Token);
        var error = await Assert.ThrowsAsync<TransactionException>(() => unknown.CommitAsync(Token));
        await aborting;
        Assert.Equal((TransactionOutcome.Unknown, true, true), (error.Outcome, error.IsOutcomeUnknown, error.IsTransient));
        await Assert.ThrowsAsync<InvalidOperationException>(() => unknown.AbortAsync(Token));
        await Assert.ThrowsAsync<InvalidOperationException>(() => committer.BeginTransactionAsync(Token));

        await Cluster.StartBrokerAsync(cancellationToken: Token);
        Assert.Equal("a", await ReadAsync());
        await unknown.CommitAsync(Token);
        await CommitAsync(Record("c"), aborter);
        Assert.Equal("a b c", await ReadAsync());
    }

    [Fact]
    public async Task AdminAbort_EndsOnlyTheDescribedTransaction()
    {
        Assert.Empty(await Client.Admin.Transactions.ListAsync(Token));
        var first = await OpenAsync(Record("aborted"));
        var described = Assert.Single(await Client.Admin.Transactions.ListAsync(Token));
        Assert.Equal(("app", TransactionPhase.Open, "out/0"), (described.Id, described.Phase, Assert.Single(described.Participants)));
        await Client.Admin.Transactions.AbortAsync(described, Token);
        await AssertFailsAsync(first, TransactionOutcome.Aborted, ErrorCode.TransactionNotOpen);

        var second = await OpenAsync(Record("a"));
        Assert.Equal(TransactionPhase.Open, (await Client.Admin.Transactions.AbortAsync(described, Token)).Phase);
        await second.CommitAsync(Token);
        Assert.Equal("a", await ReadAsync());
    }
}
