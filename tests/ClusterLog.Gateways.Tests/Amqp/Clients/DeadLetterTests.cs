using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Amqp.Clusters;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol;
using RabbitMQ.Client;
using static ClusterLog.Gateways.Tests.Amqp.Clusters.Rabbit;

namespace ClusterLog.Gateways.Tests.Amqp.Clients;

public sealed class DeadLetterTests(SharedCluster shared) : AmqpTest(shared)
{
    private const string Exchange = "x-dead-letter-exchange";
    private const string Key = "x-dead-letter-routing-key";

    private Admin Admin => Cluster.Client.Admin;

    [Fact]
    public async Task SharedQueue_CountsEachLetterForItsSource_WhoeverRemovesIt()
    {
        await DeclareBoundAsync("dead");
        await One.DeclareAsync("a", (Exchange, "amq.fanout"));
        await One.DeclareAsync("b", (Exchange, "amq.fanout"));
        foreach (var (i, body) in "ababab".Index())
        {
            await RejectAsync($"{body}", $"{i}");
            await UntilAsync("dead", i + 1);
        }

        await UntilLettersAsync("a", "024");
        await UntilLettersAsync("b", "135");
        var summary = Assert.Single(await Admin.ListDeadLettersAsync(), one => one.Subscription == Stored("a"));
        Assert.Equal(new DeadLetterSummary(Stored("a"), Stored("dead"), 3), summary);
        var listed = (await Admin.ListSubscriptionsAsync()).Select(static one => one.Name);
        Assert.Equal(
            [Stored("a"), Stored("b"), Stored("dead")],
            listed.Where(name => name.StartsWith(Host, StringComparison.Ordinal)));

        Assert.Equal("0", Text((await Two.BasicGetAsync("dead", true))!.Body));
        await UntilLettersAsync("a", "24");
        Assert.Equal(3, await Admin.PurgeDeadLettersAsync(Stored("b")));
        await UntilLettersAsync("b", "");
        Assert.Equal(2u, await Two.MessageCountAsync("dead"));

        // The purge leased none of the other source's letters.
        var next = (await Two.BasicGetAsync("dead", true))!;
        Assert.Equal(("2", false), (Text(next.Body), next.Redelivered));
        await Two.QueuePurgeAsync("dead");
        await UntilLettersAsync("a", "");
    }

    [Fact]
    public async Task Redrive_ReturnsTheOriginalMessageToItsQueue()
    {
        await DeclareBoundAsync("dead");
        await One.DeclareAsync("q", (Exchange, "amq.fanout"), (Key, "other"));
        await RejectAsync("q", "a");
        await UntilAsync("dead", 1);

        Assert.Equal(1, (await Admin.RedriveAsync(Stored("q"))).Redriven);

        var again = await (await Two.ListenAsync("q")).NextAsync();
        Assert.Equal(("a", "q"), (again.Body, again.Key));
        Assert.False(again.Properties.Headers!.ContainsKey("x-death"));
        Assert.Equal(0u, await Two.MessageCountAsync("dead"));
    }

    [Fact]
    public async Task DelayQueue_MakesNoLetters_InItsTargetOrOnTheWay()
    {
        await One.DeclareAsync("work", ("x-max-length", 1), ("x-overflow", "reject-publish"));
        await One.DeclareAsync("wait", ("x-message-ttl", 1), (Exchange, ""), (Key, "work"));
        await One.SendAsync("wait", "a");
        await UntilAsync("work", 1);
        await One.SendAsync("wait", "b");
        var buffer = (await Admin.DescribeSubscriptionAsync(Stored("wait"))).DeadLetterTopic!;
        await GatewayCluster.UntilAsync(() => Cluster.Client
            .ConsumeAsync(new() { Topic = buffer, From = StartPosition.Earliest, UntilEnd = true })
            .AnyAsync(static one => Text(one.Value!.Value) == "b").AsTask());

        await AssertNoLettersAsync("wait");

        var inbox = await Two.ListenAsync("work", autoAck: true);
        Assert.Equal("ab", (await inbox.NextAsync()).Body + (await inbox.NextAsync()).Body);
    }

    [Fact]
    public async Task RetryQueueBehindTheExchange_MakesNoCopyALetter()
    {
        await DeclareBoundAsync("audit");
        await DeclareBoundAsync("retry", ("x-message-ttl", 600_000), (Exchange, ""), (Key, "q"));
        await One.DeclareAsync("q", (Exchange, "amq.fanout"));
        await RejectAsync("q", "a");
        await UntilAsync("audit", 1);
        await UntilAsync("retry", 1);

        await AssertNoLettersAsync("q");

        Assert.Equal(("a", "a"), (await Two.DrainAsync("audit"), await Two.DrainAsync("retry")));
    }

    [Fact]
    public async Task ExchangeBackToTheSource_MakesNoLetter()
    {
        await One.DeclareAsync("q", (Exchange, ""));
        await RejectAsync("q", "a");
        await UntilAsync("q", 1);

        await AssertNoLettersAsync("q");

        Assert.Equal("a", await Two.DrainAsync("q"));
    }

    [Fact]
    public async Task Fanout_MakesOneLetterInTheFirstLastingQueue_AndLeavesTheOtherCopies()
    {
        await DeclareBoundAsync("c");
        await DeclareBoundAsync("b");
        await DeclareBoundAsync("a", ("x-message-ttl", 600_000));
        await One.DeclareAsync("q", (Exchange, "amq.fanout"));
        await RejectAsync("q", "x");
        await UntilAsync("a", 1);
        await UntilAsync("c", 1);
        await UntilLettersAsync("q", "x");
        var summary = Assert.Single(await Admin.ListDeadLettersAsync(), one => one.Subscription == Stored("q"));
        Assert.Equal(new DeadLetterSummary(Stored("q"), Stored("b"), 1), summary);

        Assert.Equal(1, (await Admin.RedriveAsync(Stored("q"))).Redriven);

        await AssertNoLettersAsync("q");
        Assert.Equal(("x", ""), (await Two.DrainAsync("a"), await Two.DrainAsync("b")));
        var headers = (await Two.BasicGetAsync("c", true))!.BasicProperties.Headers!;
        var death = (IDictionary<string, object>)Assert.Single((List<object>)headers["x-death"]!);
        Assert.Equal(("q", "rejected", 1L), (Text(death["queue"]), Text(death["reason"]), (long)death["count"]));
    }

    [Fact]
    public async Task NewBinding_WhileATargetIsFull_GetsNoSecondLetter_AndEachHolderIsListed()
    {
        await DeclareBoundAsync("b");
        await DeclareBoundAsync("full", ("x-max-length", 1), ("x-overflow", "reject-publish"));
        await One.SendAsync("full", "-");
        await One.DeclareAsync("q", (Exchange, "amq.fanout"));
        await RejectAsync("q", "x");
        await UntilLettersAsync("q", "x");

        await DeclareBoundAsync("a");
        await RejectAsync("q", "y");
        await UntilAsync("a", 2);

        await UntilLettersAsync("q", "yx");
        var summary = Assert.Single(await Admin.ListDeadLettersAsync(), one => one.Subscription == Stored("q"));
        Assert.Equal([Stored("a"), Stored("b")], summary.OtherTopics!.Prepend(summary.Topic));
        await One.QueueDeleteAsync("full");
    }

    [Fact]
    public async Task RetryLoop_CountsDeathsPerQueue_AndShowsNoNativeHeaders()
    {
        await One.DeclareAsync("wait", ("x-message-ttl", 1), (Exchange, ""), (Key, "q"));
        await One.DeclareAsync("q", (Exchange, ""), (Key, "wait"));
        var inbox = await Two.ListenAsync("q");
        await One.SendAsync(
            "q", "a", new() { Expiration = "600000", Headers = Table(("CC", new List<object> { "none" })) });
        await Two.BasicRejectAsync((await inbox.NextAsync()).Tag, false);
        await Two.BasicRejectAsync((await inbox.NextAsync()).Tag, false);

        var headers = (await inbox.NextAsync()).Properties.Headers!;
        var deaths = ((List<object>)headers["x-death"]!).Cast<IDictionary<string, object>>().ToList();
        Assert.Equal(
            [("wait", "expired", 2L), ("q", "rejected", 2L)],
            deaths.Select(static one => (Text(one["queue"]), Text(one["reason"]), (long)one["count"])));
        Assert.Equal(["q", "none"], ((List<object>)deaths[1]["routing-keys"]).Select(Text));
        Assert.Equal("600000", Text(deaths[1]["original-expiration"]));
        Assert.Equal(("q", "wait"), (Text(headers["x-first-death-queue"]), Text(headers["x-last-death-queue"])));
        Assert.DoesNotContain(
            headers.Keys, static name => name == "CC" || name.StartsWith("clusterlog.", StringComparison.Ordinal));
    }

    [Fact]
    public async Task HeadersExchange_RoutesByTypedHeadersAndTheDeath_ButNotInACycle()
    {
        await One.DeclareAsync("q", (Exchange, "amq.headers"), ("x-max-length", 1));
        await One.DeclareAsync("dead");
        await One.DeclareAsync("text");
        await One.QueueBindAsync("q", "amq.headers", "", Table(("n", 7)));
        await One.QueueBindAsync("text", "amq.headers", "", Table(("n", "7")));
        await One.QueueBindAsync("dead", "amq.headers", "",
            Table(("x-match", "all-with-x"), ("x-first-death-reason", "maxlen"), ("n", 7L)));
        await One.SendAsync("q", "a", new() { Headers = Table(("s", "t"), ("n", 7)) });
        await One.SendAsync("q", "b");

        await UntilAsync("dead", 1);
        await UntilLettersAsync("q", "a");
        Assert.Equal(("b", ""), (await Two.DrainAsync("q"), await Two.DrainAsync("text")));
    }

    [Fact]
    public async Task FullTarget_GetsItsLettersLaterAndInOrder_WhileOthersGetThemOnce()
    {
        await DeclareBoundAsync("open");
        await DeclareBoundAsync("full", ("x-max-length", 1), ("x-overflow", "reject-publish"));
        await One.SendAsync("full", "x");
        await One.DeclareAsync("q", (Exchange, "amq.fanout"));
        await RejectAsync("q", "a");
        await RejectAsync("q", "b");
        await UntilAsync("open", 2);
        Assert.Equal("ab", await Two.DrainAsync("open"));
        Assert.Equal(0, await Admin.PurgeDeadLettersAsync(Stored("q")));

        var inbox = await Two.ListenAsync("full", autoAck: true);
        Assert.Equal(
            "xab", (await inbox.NextAsync()).Body + (await inbox.NextAsync()).Body + (await inbox.NextAsync()).Body);
        await UntilLettersAsync("q", "");
        Assert.Equal("", await Two.DrainAsync("open"));
    }

    [Fact]
    public async Task LimitedTarget_TakesOnlyThoseLettersOfABatchThatFit_AndTheRestLater()
    {
        await DeclareBoundAsync("open");
        await DeclareBoundAsync("small", ("x-max-length", 3), ("x-overflow", "reject-publish"));
        await One.DeclareAsync("q", (Exchange, "amq.fanout"));
        await One.FillAsync("q", "abcdefgh");
        var last = 0UL;
        while (await One.BasicGetAsync("q", autoAck: false) is { } message)
        {
            last = message.DeliveryTag;
        }

        await One.BasicNackAsync(last, multiple: true, requeue: false);

        await UntilAsync("open", 8);
        await GatewayCluster.UntilAsync(async () => await Two.MessageCountAsync("small") >= 3);
        Assert.Equal(3u, await Two.MessageCountAsync("small"));
        var received = "";
        await GatewayCluster.UntilAsync(async () => (received += await Two.DrainAsync("small")).Length >= 8);
        Assert.Equal(("abcdefgh", "abcdefgh"), (received, await Two.DrainAsync("open")));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Letters_ThatWaitUnderAtLeastOnce_CountAgainstTheLengthOfTheirQueue()
    {
        await One.DeclareAsync(
            "q", (Exchange, "amq.fanout"), ("x-dead-letter-strategy", "at-least-once"),
            ("x-overflow", "reject-publish"), ("x-max-length", 2));
        await RejectAsync("q", "a");
        await RejectAsync("q", "b");

        await GatewayCluster.UntilAsync(async () => !await TakesMessagesAsync());

        await DeclareBoundAsync("dead");
        await GatewayCluster.UntilAsync(TakesMessagesAsync);
        await UntilAsync("dead", 2);

        async Task<bool> TakesMessagesAsync()
        {
            try
            {
                await One.SendAsync("q", "-");
                Assert.Equal("-", await One.DrainAsync("q"));
                return true;
            }
            catch (RabbitMQ.Client.Exceptions.PublishException)
            {
                return false;
            }
        }
    }

    [Fact]
    public async Task RedriveProgressOfAnOlderClient_RemovesTheLetterFromItsQueue()
    {
        await One.DeclareAsync("dead");
        var settings = new Dictionary<string, string> { ["dead.letter.topic"] = Stored("dead") };
        await Admin.Queues.CreateAsync(Stored("q"), new() { Settings = settings });
        await Cluster.SyncAsync();
        await RejectAsync("q", "a");
        await RejectAsync("q", "b");
        await UntilAsync("dead", 2);

        // What `dlq purge` and `dlq redrive` of 0.2.0 do.
        var progress = new Client.Queues.DeadLetterQueue(Cluster.Client.Access, Stored("q"));
        await using (var worker = await progress.OpenAsync(default))
        {
            await worker.AckAsync(await progress.TakeAsync(worker, 1, default));
        }

        await UntilLettersAsync("q", "b");
        await UntilAsync("dead", 1);
        Assert.Equal("b", await Two.DrainAsync("dead"));
        await GatewayCluster.UntilAsync(async () =>
            await Admin.Queues.CountAsync(Stored("q") + ".redrive") is { Ready: 0, Retrying: 0, InFlight: 0 });
    }

    [Fact]
    public async Task WatcherNamedLikeThePlainTopic_NeitherRemovesNorHoldsLetters()
    {
        var dead = Stored("dead");
        await CreateSourceOfPlainTopicAsync(dead);
        await Admin.CreateSubscriptionAsync(dead, dead, new() { From = StartPosition.Earliest });
        await Cluster.SyncAsync();
        await RejectAsync("q", "a");
        await RejectAsync("q", "b");
        await UntilAsync("dead", 2);

        // The watcher acknowledges one letter, and redrives while it holds the other.
        Assert.Equal("a", Text((await Two.BasicGetAsync("dead", true))!.Body));
        var held = (await Two.BasicGetAsync("dead", false))!;
        await UntilLettersAsync("q", "ab");
        Assert.Equal(2, (await Admin.RedriveAsync(Stored("q"))).Redriven);
        await Two.BasicAckAsync(held.DeliveryTag, multiple: false);
        await UntilAsync("q", 2);
        Assert.Equal("ab", await Two.DrainAsync("q"));
    }

    [Fact]
    public async Task QueueDeclaredOnAPlainTopic_RemovesTheLettersThatItDelivers()
    {
        await CreateSourceOfPlainTopicAsync(Stored("dead"));
        await One.DeclareAsync("dead");
        await Cluster.SyncAsync();
        await RejectAsync("q", "a");
        await UntilLettersAsync("q", "a");

        Assert.Equal("a", await Two.DrainAsync("dead"));
        await UntilLettersAsync("q", "");
    }

    [Fact]
    public async Task DeletedQueue_TakesItsEmptyBufferAlong()
    {
        await One.DeclareAsync("q", ("x-delivery-limit", 0));
        await RejectAsync("q", "a");
        await One.QueueDeleteAsync("q");
        await GatewayCluster.UntilAsync(async () =>
            !(await Admin.ListTopicsAsync()).Any(topic => topic.Name.StartsWith(Host, StringComparison.Ordinal)));
    }

    private string Stored(string queue) => QueueNames.Of(queue, Host);

    private async Task CreateSourceOfPlainTopicAsync(string topic)
    {
        await Admin.CreateTopicAsync(topic, 1, 3);
        var settings = new Dictionary<string, string> { ["dead.letter.topic"] = topic };
        await Admin.Queues.CreateAsync(Stored("q"), new() { Settings = settings });
    }

    private async Task DeclareBoundAsync(string queue, params (string, object?)[] arguments)
    {
        await One.DeclareAsync(queue, arguments);
        await One.QueueBindAsync(queue, "amq.fanout", "");
    }

    private async Task RejectAsync(string queue, string body)
    {
        await One.SendAsync(queue, body);
        await One.BasicRejectAsync((await One.BasicGetAsync(queue, false))!.DeliveryTag, requeue: false);
    }

    private async Task AssertNoLettersAsync(string queue)
    {
        await UntilLettersAsync(queue, "");
        Assert.Equal(0, (await Admin.RedriveAsync(Stored(queue))).Redriven);
        Assert.Equal(0, await Admin.PurgeDeadLettersAsync(Stored(queue)));
    }

    private Task UntilAsync(string queue, int messages) =>
        GatewayCluster.UntilAsync(async () => await Two.MessageCountAsync(queue) == messages);

    /// <summary>Waits until a description counts, and a peek reads, exactly these one-character letters.</summary>
    private Task UntilLettersAsync(string queue, string bodies) => GatewayCluster.UntilAsync(async () =>
        (await Admin.DescribeSubscriptionAsync(Stored(queue))).DeadLetters == bodies.Length
        && string.Concat(await Admin.ReadDeadLettersAsync(Stored(queue))
            .Select(static one => Text(one.Value!.Value)).ToListAsync()) == bodies);
}
