using ClusterLog.Cli.Tests.Support;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Tests.Delivery;

[Trait("Category", "Sweep")]
public sealed class WhyGroupTests : WhyTestBase
{
    [Fact]
    public async Task Why_WithoutMembers_NamesNoConsumerAndTheLag()
    {
        await ProduceAsync(Record(), Record());
        await CommitAsync("g", 1);

        AssertEvidence("with a lag of 1 record", await ExpectAsync("g", "no-consumer"));
        await ExpectAsync("g t/0@1", "no-consumer");
        await ExpectAsync("g t/0@2", "not-stored");
    }

    [Fact]
    public async Task Why_CommittedRecord_SaysSoAndItsCommandsReplayIt()
    {
        await ProduceAsync(Record());
        await CommitAsync("g", 1);

        await FollowAsync(await ExpectAsync("g t/0@0", "finished"));

        Assert.Equal("value\n", await RunAsync("consume t --group g"));
    }

    [Fact]
    public async Task Why_MemberThatDoesNotCommit_NamesItAndThenAPause()
    {
        await ProduceAsync(Record());
        await CommitAsync("g", 0);
        await using var member = await JoinAsync();

        AssertEvidence("It is assigned to mailer", await ExpectAsync("g t/0@0", "backlog"));
        await RunAsync("topic create unread");
        await ProduceAsync(Record() with { Topic = "unread" });
        await ExpectAsync("g unread/0@0", "not-subscribed");

        await RunAsync("group pause g");
        await FollowAsync(await ExpectAsync("g", "paused"));
        Assert.False((await Client.Admin.DescribeGroupAsync("g", Token)).IsPaused);
    }

    [Fact]
    public async Task Why_InAChildOfAGrownTopic_NamesTheParent()
    {
        await ProduceAsync(Record());
        await CommitAsync("g", 0);
        await using var member = await JoinAsync();
        await Client.Admin.GrowTopicAsync("t", 2, cancellationToken: Token);
        await ProduceAsync(Record() with { Partition = 1 });
        await UntilAsync(async () =>
            (await Client.Admin.DescribeGroupAsync("g", Token)).Partitions is [_, { Wait.Offset: not null }]);

        var reason = await ExpectAsync("g t/1@0", "parent-partition");

        Assert.Contains("It is assigned to mailer", await FollowAsync(reason), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Why_RecordThatFailed_NamesTheDeadLetter()
    {
        await RunAsync("topic create g.dead");
        await ProduceAsync(Record(), Record());
        await using var producer = Client.CreateProducer();
        await using var member = Client.JoinGroup(
            new() { Group = "g", Topics = ["t"], CommitInterval = TimeSpan.FromMilliseconds(50) });
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var handling = member.ConsumeAsync(
            (record, _) => record.Offset.Value == 1 ? throw new FormatException("bad total") : Task.CompletedTask,
            new HandlerOptions { Retry = RetryPolicy.None, OnFailed = DeadLetters.To(producer, "g.dead") },
            stop.Token);
        await UntilAsync(async () => await Client.Admin.ListGroupsAsync(Token) is [_]
            && (await Client.Admin.DescribeGroupAsync("g", Token)).Partitions is [{ Lag: 0 }]);

        await ExpectAsync("g", "dead-letter");
        await ExpectAsync("g t/0@0", "finished");
        var reason = await ExpectAsync("g t/0@1", "dead-letter");
        AssertEvidence("bad total", reason);

        await stop.CancelAsync();
        await handling;
        await FollowAsync(reason);
        Assert.Equal(0, (await Client.Admin.CountGroupLettersAsync("g", Token)).Count);
    }

    [Fact]
    public async Task Why_RecordsDeletedBeforeTheyWereRead_SaysSo()
    {
        await ProduceAsync(Record(), Record());
        await CommitAsync("g", 0);
        await RunAsync("topic trim t --before 1 --yes");

        await ExpectAsync("g", "no-consumer deleted");
        await ExpectAsync("g t/0@0", "deleted");
    }

    [Fact]
    public async Task Why_NameOfAGroupAndOfAQueue_TakesTheQueueUnlessTold()
    {
        await CommitAsync("same", 0);
        await RunAsync("queue create same");

        Assert.Equal("subscription", (await WhyAsync("same")).Type);
        Assert.Equal("group", (await WhyAsync("same --group")).Type);
    }

    [Fact]
    public async Task OpenTransaction_IsNamedByWhyAndByReadsThatStopAtIt()
    {
        const string Warning = "The result is incomplete: an open transaction holds back t/0 from offset 1.";
        await ProduceAsync(Record());
        await using var producer =
            Client.CreateTransactionalProducer("billing-1", new() { Timeout = TimeSpan.FromMinutes(5) });
        await using var transaction = await producer.BeginTransactionAsync(Token);
        await transaction.ProduceAsync(Record("late"), Token);

        Assert.Contains(Warning, await ErrorOfAsync("consume t --where key='late'"), StringComparison.Ordinal);
        Assert.Contains(Warning, await ErrorOfAsync("consume t --group g"), StringComparison.Ordinal);
        Assert.Empty(await ErrorOfAsync("consume t --max 1"));
        AssertEvidence("billing-1", await ExpectAsync("g", "no-consumer open-transaction"));
        await ExpectAsync("g t/0@1", "open-transaction");

        await transaction.CommitAsync(Token);
        await UntilAsync(async () => await RunAsync("consume t") == "value\nvalue\n");
        Assert.Empty(await ErrorOfAsync("consume t"));
    }

    [Fact]
    public async Task GroupList_ManyGroups_HasTheLagThatDescribeHas()
    {
        await RunAsync("topic create gone");
        await using var producer = Client.CreateTransactionalProducer("markers");
        await using (var transaction = await producer.BeginTransactionAsync(Token))
        {
            await transaction.ProduceAsync(Record(), Token);
            await transaction.CommitAsync(Token);
        }

        await ProduceAsync(Record(), Record());
        await UntilAsync(async () => await RunAsync("consume t") == "value\nvalue\nvalue\n");
        await Task.WhenAll(Enumerable.Range(0, 200).Select(number => CommitAsync($"g{number:000}", number % 5)));
        await Client.Admin.SetGroupOffsetsAsync("old", [new(new("gone", 0), StartPosition.Earliest)], false, Token);
        await RunAsync("topic delete gone --yes");

        var groups = await Client.Admin.MeasureGroupsAsync(await Client.Admin.ListGroupsAsync(Token), Token);

        Assert.DoesNotContain(groups, static group => group.IsLagUnknown);
        foreach (var group in groups.Where(static group => group.Name != "old"))
        {
            var described = await Client.Admin.DescribeGroupAsync(group.Name, Token);
            Assert.Equal(described.Partitions.Sum(static partition => partition.Lag), group.Lag);
        }

        Assert.Matches(@"LAG\ng000 +empty +0 +\d+ +3\n", await RunAsync("group list"));
        Assert.Matches("\"lag\": 3\\s", await RunAsync("group list -o json"));
    }

    private Task<GroupOffsetChanges> CommitAsync(string group, long offset) => Client.Admin.SetGroupOffsetsAsync(
        group, [new(new TopicPartition("t", 0), StartPosition.AtOffset(offset))], dryRun: false, Token);

    /// <summary>A member that has the partition, and processes nothing.</summary>
    private async Task<GroupConsumer> JoinAsync()
    {
        var member = Client.JoinGroup(new() { Group = "g", Topics = ["t"] });
        await UntilAsync(async () =>
            (await Client.Admin.DescribeGroupAsync("g", Token)).Partitions is [{ MemberId: not null }]);
        return member;
    }

    private async Task<string> ErrorOfAsync(string line) =>
        (await ClusterCli.RunAsync(Cluster, line, ExitCode.Success, Token)).Error;
}
