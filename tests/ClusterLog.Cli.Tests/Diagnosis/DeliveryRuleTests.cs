using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;
using static ClusterLog.Cli.Tests.Diagnosis.Facts;

namespace ClusterLog.Cli.Tests.Diagnosis;

/// <summary>The rules for queues, groups, transactions and links.</summary>
public sealed class DeliveryRuleTests
{
    private const long Hour = 3_600_000;

    /// <summary>Ten records that have been ready for an hour.</summary>
    private static readonly SubscriptionProgress Backlog = new(0, new(5), new(5), new(15), 0, 0, 0)
    {
        Topic = "jobs",
        TimeLag = TimeSpan.FromHours(1),
    };

    private static readonly LinkDescription Link = new(
        new("dr", LinkProtocol.ClusterLog, [], []), [new("jobs", MirrorState.Copying, [new(0, 1, 1, 1, 0)])], []);

    [Fact]
    public void Queue_WithAnOldBacklog_IsNamedByItsCause()
    {
        Assert.Equal("queue-unconsumed", Codes(Queue(Backlog)));
        Assert.Equal("queue-stalled", Codes(Queue(Backlog) with { Consumers = 1 }));
        Assert.Equal("queue-stalled", Codes(Queue(Backlog with { InFlight = 1 })));
        Assert.Equal("queue-failing", Codes(Queue(Backlog with { LastMinute = new(3, 3, 0, 3) })));
        var parked = Backlog with { Parked = 1, LastMinute = new(0, 1, 0, 1) };
        Assert.Equal("queue-parked", Codes(Queue(parked) with { Consumers = 1 }));
        Assert.Equal("queue-paused", Codes(Queue(Backlog) with { Settings = [new("paused", "true")] }));
    }

    [Fact]
    public void Queue_ThatIsBusyOrWaitsByDesign_IsNoFinding()
    {
        Assert.Empty(Codes(Queue(Backlog with { LastMinute = new(1, 0, 1, 0) })));
        Assert.Empty(Codes(Queue(Backlog with { TimeLag = TimeSpan.FromMinutes(4) })));
        Assert.Empty(Codes(Queue(Backlog with { Next = new(15), Aside = 10, Delayed = 10 })));
        Assert.Empty(Codes(Queue(Backlog with { Next = new(15), InFlight = 5, Waiting = 5 })));
        Assert.Empty((Healthy with { Subscriptions = [Queue(Backlog)], Links = [Link] }).Codes());
    }

    [Theory]
    [InlineData("dead-letter", "2h", "")]
    [InlineData("dead-letter", "30m", "queue-unconsumed")]
    [InlineData("dead-letter", "unlimited", "queue-unconsumed")]
    [InlineData("drop", "2h", "queue-unconsumed")]
    public void Queue_WithoutConsumers_IsNoFindingWhileItDelaysItsRecords(string discards, string ttl, string codes) =>
        Assert.Equal(codes, Codes(Queue(Backlog) with { Settings = [new("discards", discards), new("ttl", ttl)] }));

    [Fact]
    public void Queue_InAVirtualHost_IsNamedWithIt()
    {
        var queue = Queue(Backlog) with { Name = new QueueName("jobs", "shop").ToStoredName() };

        var finding = Assert.Single((Healthy with { Subscriptions = [queue] }).Diagnose());

        Assert.Equal("Queue jobs (vhost shop) has no consumer", finding.Summary);
    }

    [Fact]
    public void Queue_WithLeasesThatEndInThirtyDays_IsFoundWhateverItsRecordsAges()
    {
        var held = Backlog with { TimeLag = TimeSpan.Zero, InFlight = 1, Postponed = TimeSpan.FromDays(30) };

        var finding = Assert.Single((Healthy with { Subscriptions = [Queue(held)] }).Diagnose());

        Assert.Contains("30 d", finding.Evidence, StringComparison.Ordinal);
        Assert.Equal("clusterlog queue seek --topic jobs --partition 0 --to 5 mail", finding.Command);
    }

    [Fact]
    public void Queue_ThatHoldsAnothersDeadLetters_IsReportedOnlyThere()
    {
        var source = new SubscriptionDescription("source", "in", [], [])
        {
            LetterPlaces = [new("jobs", IsQueue: true, IsBuffer: false, Count: 10)],
        };

        Assert.Equal("dead-letters", Codes(source, Queue(Backlog)));
        Assert.Equal("dead-letters-blocked", Codes(source with { DeadLetterProblem = "no topic" }));
    }

    [Fact]
    public void Queue_WithAGivenName_ShowsItButCommandsWithTheStoredOne()
    {
        var facts = Healthy with
        {
            Subscriptions = [Queue(Backlog) with { Consumers = 1 }],
            QueueNames = new Dictionary<string, QueueName> { ["mail"] = new("my mail") },
        };

        var finding = Assert.Single(facts.Diagnose());

        Assert.Equal("Queue my mail makes no progress", finding.Summary);
        Assert.Equal("clusterlog queue describe mail", finding.Command);
    }

    [Theory]
    [InlineData(Hour / 60, 0, false, "")]
    [InlineData(Hour, 0, false, "group-unconsumed")]
    [InlineData(Hour, 2, false, "group-behind")]
    [InlineData(Hour, 2, true, "group-paused")]
    public void Group_WithLag_IsNamedByItsCause(long ageMs, int members, bool isPaused, string codes)
    {
        var details = new StatusDetails([], [new("app", "jobs", 9, ageMs), new("deleted", "jobs", 9, Hour)], []);
        var facts = WithFirst(Facts.Broker(1) with { Details = details }) with
        {
            Groups = [new("app", default, members, 1, 0) { IsPaused = isPaused }],
        };

        Assert.Equal(codes, facts.Codes());
        Assert.Empty((facts with { Links = [Link] }).Codes());
    }

    [Fact]
    public void Group_WithDeadLetters_GetsACommandThatAShellCannotMisread()
    {
        var facts = WithFirst(Facts.Broker(1) with { Details = new([], [], [new("-a; b", 2), new("none", 0)]) });

        Assert.Equal("clusterlog dlq redrive --group -- '-a; b'", Assert.Single(facts.Diagnose()).Command);
    }

    [Theory]
    [InlineData(TransactionPhase.Open, 119_000, "")]
    [InlineData(TransactionPhase.Open, 120_000, "transaction-open")]
    [InlineData(TransactionPhase.Committing, 120_000, "transaction-stuck")]
    public void Transaction_Unfinished_CountsAfterTwoMinutes(TransactionPhase phase, long ageMs, string codes) =>
        Assert.Equal(codes, (Healthy with { Transactions = [new("t", 1, 1, phase, 1, 1, ageMs, ["a/0"])] }).Codes());

    [Fact]
    public void Link_ThatDoesNotKeepUp_IsNamedByItsCause()
    {
        var mirror = Link.Mirrors[0];
        var late = mirror with { Partitions = [new(0, 1, 2, 1, LagMs: Hour)] };
        var error = new LinkFinding(FindingSeverity.Error, "topic", "t", "no");

        Assert.Empty(Codes(Link));
        Assert.Equal("link-paused", Codes(Link with { IsPaused = true, Error = "old" }));
        Assert.Equal("link-failing", Codes(Link with { Error = "refused" }));
        Assert.Equal("link-stopped", Codes(Link with { Mirrors = [mirror with { State = MirrorState.Stopped }] }));
        Assert.Equal("link-behind", Codes(Link with { Mirrors = [late] }));
        Assert.Equal("link-incomplete", Codes(Link with { Findings = [error] }));
        Assert.Empty(Codes(Link with { IsEnding = true, Error = "gone", Mirrors = [] }));
    }

    private static SubscriptionDescription Queue(SubscriptionProgress progress) => new("mail", "jobs", [], [progress]);

    private static string Codes(params SubscriptionDescription[] queues) =>
        (Healthy with { Subscriptions = queues }).Codes();

    private static string Codes(LinkDescription link) => (Healthy with { Links = [link] }).Codes();
}
