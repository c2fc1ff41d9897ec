using ClusterLog.Cli.Tests.Support;
using ClusterLog.Client;

namespace ClusterLog.Cli.Tests.Delivery;

[Trait("Category", "Sweep")]
public sealed class WhyQueueTests : WhyTestBase
{
    private static readonly TimeSpan ReceiveWait = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task Why_WithoutAWorker_NamesNoConsumer()
    {
        await CreateAsync();
        await ProduceAsync(Record());

        AssertEvidence("Ready: 1 record", await ExpectAsync("q", "no-consumer"));
        await ExpectAsync("q t/0@0", "no-consumer");
    }

    [Fact]
    public async Task Why_WithAWorker_FindsNothingAndThenABacklog()
    {
        await using var worker = await CreateWithIdleWorkerAsync();
        var idle = await WhyAsync("q");
        Assert.Empty(idle.Reasons);
        Assert.Empty(idle.Unchecked);
        Assert.Contains("No reason was found.", await RunAsync("why q"), StringComparison.Ordinal);

        await ProduceAsync(Record());

        await ExpectAsync("q", "backlog");
        Assert.Contains("mailer", await FollowAsync(await ExpectAsync("q t/0@0", "backlog")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Why_Paused_NamesThePauseWhichItsCommandEnds()
    {
        await using var worker = await CreateWithIdleWorkerAsync();
        await RunAsync("subscription pause q");
        await ProduceAsync(Record());

        await ExpectAsync("q t/0@0", "paused");
        await FollowAsync(await ExpectAsync("q", "paused"));

        Assert.Single(await ReceiveAsync(worker));
    }

    [Theory]
    [InlineData("overflow=reject", "producers cannot add records")]
    [InlineData("overflow=drop-oldest", "pushes out the oldest")]
    public async Task Why_AtTheDepthLimit_NamesItWhichItsCommandLifts(string overflow, string summary)
    {
        await using var worker = await CreateWithIdleWorkerAsync(overflow);
        await RunAsync("subscription alter q --config depth.records=2 --config depth.bytes=1MiB");
        await ProduceAsync(Record());
        await ExpectAsync("q", "backlog");
        var unsure = Assert.Single((await WhyAsync("q")).Unchecked);
        Assert.Contains("depth.bytes", unsure, StringComparison.Ordinal);

        await ProduceAsync(Record());

        var full = await ExpectAsync("q", "full");
        Assert.Contains(summary, full.Summary, StringComparison.Ordinal);
        AssertEvidence("t/0 has 2 records waiting", full);
        await FollowAsync(full);
        await ProduceAsync(Record());
        AssertEvidence("Ready: 3 records", await ExpectAsync("q", "backlog"));
    }

    [Theory]
    [InlineData("filter=tenant='7'", "The record has the header tenant=8")]
    [InlineData("routing.keys=eu.*", "The record has the routing key us.paid")]
    public async Task Why_FilteredRecord_NamesTheFilterWhichItsCommandsLift(string setting, string evidence)
    {
        await using var worker = await CreateWithIdleWorkerAsync(setting);
        await ProduceAsync(Record() with { Headers = [RecordHeader.Text("tenant", "8")], RoutingKey = "us.paid" });
        AssertEvidence(evidence, await ExpectAsync("q t/0@0", "filter"));

        // The worker passes the first record on its way to the second.
        await ProduceAsync(Record() with { Headers = [RecordHeader.Text("tenant", "7")], RoutingKey = "eu.paid" });
        await worker.AckAsync(await ReceiveAsync(worker), Token);
        AssertEvidence(setting, await ExpectAsync("q", "filter"));
        await FollowAsync(await ExpectAsync("q t/0@0", "filter"));

        Assert.Equal(0, (await ReceiveAsync(worker))[0].Record.Offset.Value);
    }

    [Fact]
    public async Task Why_DelayedRecord_NamesItsDueTimeWhichItsCommandAdvances()
    {
        await using var worker = await CreateWithIdleWorkerAsync();
        await ProduceAsync(Record() with { DeliverAt = new DateTimeOffset(2100, 1, 2, 0, 0, 0, TimeSpan.Zero) });

        AssertEvidence("until 2100-01-02T00:00:00.000Z", await ExpectAsync("q t/0@0", "delay"));
        await FollowAsync(await ExpectAsync("q", "delay"));

        Assert.Single(await ReceiveAsync(worker));
    }

    [Fact]
    public async Task Why_LeasedRecord_NamesItsHolderAndThenItsAck()
    {
        await using var worker = await CreateWithIdleWorkerAsync();
        await ProduceAsync(Record());
        var leased = await ReceiveAsync(worker);

        AssertEvidence("t/0@0 is leased to mailer", await ExpectAsync("q", "lease"));
        Assert.Contains("leased", await FollowAsync(await ExpectAsync("q t/0@0", "lease")), StringComparison.Ordinal);

        await worker.AckAsync(leased, Token);
        var finished = await ExpectAsync("q t/0@0", "finished");
        AssertEvidence("mailer", finished);
        await FollowAsync(finished);
        await ExpectAsync("q t/0@0", "backlog");
    }

    [Fact]
    public async Task Why_AtTheLeaseLimit_NamesItForTheNextRecord()
    {
        await using var worker = await CreateWithIdleWorkerAsync("in.flight.max=1");
        await ProduceAsync(Record("a"), Record("b"));
        await ReceiveAsync(worker);

        AssertEvidence("in.flight.max=1", await ExpectAsync("q", "lease"));
        await FollowAsync(await ExpectAsync("q t/0@1", "lease"));

        Assert.Single(await ReceiveAsync(worker));
    }

    [Fact]
    public async Task Why_FailedRecord_NamesTheRetryAndKeepsTheReasonText()
    {
        await using var worker = await CreateWithIdleWorkerAsync();
        await ProduceAsync(Record());
        await worker.FailAsync(await ReceiveAsync(worker), "no \e[2Jmailbox", TimeSpan.FromHours(1), Token);

        AssertEvidence("mailbox", await ExpectAsync("q", "retry"));
        await ExpectAsync("q t/0@0", "retry");
        var text = await RunAsync("why q");
        Assert.Contains("mailbox", text, StringComparison.Ordinal);
        Assert.DoesNotContain('\e', text);
    }

    [Fact]
    public async Task Why_BehindALeasedRecordOfItsKey_NamesThatRecord()
    {
        await using var worker = await CreateWithIdleWorkerAsync("order=key");
        await ProduceAsync(Record("other"), Record(), Record());
        await ReceiveAsync(worker);
        await ReceiveAsync(worker);

        await ExpectAsync("q", "key-order lease");
        var reason = await ExpectAsync("q t/0@2", "key-order");

        AssertEvidence("t/0@1 is leased to mailer", reason);
        Assert.Contains("lease: A worker holds the record.", await FollowAsync(reason), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Why_BehindAParkedRecord_NamesKeyOrderAndTheDeadLetter()
    {
        await using var worker = await CreateWithIdleWorkerAsync("order=key", "dead.keys=park", "failures.max=1");
        await ProduceAsync(Record(), Record());
        await RejectAsync(worker);

        await ExpectAsync("q", "key-order dead-letter");
        AssertEvidence("t/0@0 has failed, and is parked", await ExpectAsync("q t/0@1", "key-order"));
        await ExpectAsync("q t/0@0", "dead-letter");
    }

    [Fact]
    public async Task Why_InAChildOfAGrownTopic_NamesTheParent()
    {
        await using var worker = await CreateWithIdleWorkerAsync("order=key");
        await ProduceAsync(Record());
        await ReceiveAsync(worker);
        await Client.Admin.GrowTopicAsync("t", 2, cancellationToken: Token);
        await ProduceAsync(Record() with { Partition = 1 }, Record("free") with { Partition = 1 });

        await ExpectAsync("q t/1@1", "backlog");
        await ExpectAsync("q", "parent-partition lease");
        var reason = await ExpectAsync("q t/1@0", "parent-partition");

        AssertEvidence("t/1 waits for the records of t/0 below offset 1", reason);
        Assert.Contains("t/0@0 is leased to mailer", await FollowAsync(reason), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Why_BehindAnOpenTransaction_NamesItAndItsCommandAbortsIt()
    {
        await using var worker = await CreateWithIdleWorkerAsync();
        await using var producer =
            Client.CreateTransactionalProducer("billing-1", new() { Timeout = TimeSpan.FromMinutes(5) });
        await using var transaction = await producer.BeginTransactionAsync(Token);
        await transaction.ProduceAsync(Record(), Token);
        await ProduceAsync(Record());

        AssertEvidence("Readers of t/0 stop at offset 0, but it ends at 2", await ExpectAsync("q", "open-transaction"));
        var reason = await ExpectAsync("q t/0@1", "open-transaction");
        AssertEvidence("billing-1", reason);
        await FollowAsync(reason, " --yes");

        Assert.Equal(1, (await ReceiveAsync(worker))[0].Record.Offset.Value);
        AssertEvidence("aborted", await ExpectAsync("q t/0@0", "not-stored"));
    }

    [Fact]
    public async Task Why_RejectedRecord_NamesTheDeadLetterWhichItsCommandsRedrive()
    {
        await using var worker = await CreateWithIdleWorkerAsync("failures.max=3");
        await ProduceAsync(Record());
        await RejectAsync(worker);

        AssertEvidence("bad address", await ExpectAsync("q", "dead-letter"));
        var reason = await ExpectAsync("q t/0@0", "dead-letter");
        AssertEvidence("The dead letter of t/0@0 is in q.dead", reason);
        await FollowAsync(reason);

        Assert.Single(await ReceiveAsync(worker));
    }

    [Fact]
    public async Task Why_RecordThatExpiredIntoADeadLetter_DoesNotCallItFailed()
    {
        await RunAsync("subscription create q --topic t --config discards=dead-letter --config ttl=1ms");
        await ProduceAsync(Record());
        await UntilAsync(async () => (await Client.Admin.DescribeSubscriptionAsync("q", Token)).DeadLetters == 1);

        await UntilAsync(async () => KindsOf(await WhyAsync("q t/0@0")) == "dead-letter");

        var reason = await ExpectAsync("q t/0@0", "dead-letter");
        Assert.StartsWith("The record expired", reason.Summary, StringComparison.Ordinal);
        AssertEvidence("go to q.dead", reason);
    }

    [Fact]
    public async Task Why_RecordThatTheQueueNeverGets_SaysWhy()
    {
        await ProduceAsync(Record(), Record());
        await RunAsync("subscription create q --topic t --from latest");
        await RunAsync("topic create other");
        await RunAsync("topic trim t --before 1 --yes");

        await ExpectAsync("q t/0@0", "deleted");
        await ExpectAsync("q t/0@1", "skipped");
        await FollowAsync(await ExpectAsync("q t/0@2", "not-stored"));
        await ExpectAsync("q t/1@0", "not-stored");
        await ExpectAsync("q other/0@0", "not-subscribed");
    }

    [Fact]
    public async Task Why_DemotedTopic_NamesItAndItsCommandUndoesIt()
    {
        await using var worker = await CreateWithIdleWorkerAsync();
        await ProduceAsync(Record());
        await Client.Admin.DemoteTopicAsync("t", "moved to west", Token);

        var reason = await ExpectAsync("q", "read-only-topic");
        AssertEvidence("moved to west", reason);
        await FollowAsync(reason);

        Assert.Single(await ReceiveAsync(worker));
    }

    [Theory]
    [InlineData("why nope", ExitCode.Failed, "There is no queue, subscription or consumer group 'nope'")]
    [InlineData("why q t@1", ExitCode.Usage, "POSITION must be TOPIC/PARTITION@OFFSET")]
    [InlineData("why q --routing-key a", ExitCode.Usage, "--routing-key needs --exchange")]
    public async Task Why_BadQuestion_Fails(string line, int exitCode, string message)
    {
        var (_, error) = await ClusterCli.RunAsync(Cluster, line, exitCode, Token);

        Assert.Contains(message, error, StringComparison.Ordinal);
    }

    private Task<string> CreateAsync(params string[] settings) =>
        RunAsync(string.Join(" --config ", ["subscription create q --topic t", "lease=1h", .. settings]));

    /// <summary>The worker has asked once, so that the broker knows it, and takes only what a test receives.</summary>
    private async Task<Worker> CreateWithIdleWorkerAsync(params string[] settings)
    {
        await CreateAsync(settings);
        var worker = Client.OpenWorker("q");
        Assert.Empty(await worker.ReceiveAsync(1, TimeSpan.Zero, Token));
        return worker;
    }

    private Task<IReadOnlyList<LeasedRecord>> ReceiveAsync(Worker worker) => worker.ReceiveAsync(1, ReceiveWait, Token);

    private async Task RejectAsync(Worker worker)
    {
        await worker.RejectAsync(await ReceiveAsync(worker), "bad address", Token);
        await UntilAsync(async () =>
            await Client.Admin.DescribeSubscriptionAsync("q", Token) is { DeadLetters: 1, Partitions: [{ Dead: 0 }] });
    }
}
