using System.Text;
using System.Text.Json;
using ClusterLog.Cli.Output;
using ClusterLog.Cli.Terminal;
using ClusterLog.Cli.Tests.Support;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Tests.Commands;

public sealed class SubscriptionTests
{
    private static readonly SubscriptionDescription Mails = new(
        "mails",
        "orders",
        [new("lease", "30s"), new("failures.max", "5")],
        [
            new(0, new Offset(100), new Offset(150), new Offset(1150), 10, 5, 1)
            {
                TimeLag = TimeSpan.FromSeconds(185),
                Aside = 23,
                Delayed = 20,
                Parked = 2,
                LastMinute = new(Delivered: 1500, Redelivered: 20, Acked: 1000, Failed: 5)
                {
                    Produced = 1200, ProcessingTime = TimeSpan.FromMilliseconds(100),
                },
            },
            new(2, new Offset(70), new Offset(70), new Offset(70), 0, 0, 0)
            {
                TimeLag = TimeSpan.Zero,
                LastMinute = new(0, 0, Acked: 3000, 0) { Produced = 3000, ProcessingTime = TimeSpan.FromMilliseconds(20) },
            },
        ])
    {
        Unanswered = [new TopicPartition("orders", 1)],
        DeadLetters = 17,
    };

    [Fact]
    public async Task Create_Options_AreWhatIsAskedFor()
    {
        using var runner = new CommandRunner { Cluster = new MemoryCluster().With("orders") };
        Assert.Equal(0, await runner.RunAsync(
            "subscription", "create", "mails", "--topic", "orders", "--from", "latest", "--config", "lease=10m", "--config", "filter=a = 1"));
        Assert.Equal("Created subscription mails to topic orders: lease=10m, filter=\"a = 1\"\n", runner.Output);
        Assert.Equal(StartPosition.Latest, runner.Cluster.SubscriptionOptions?.From);

        using var plain = new CommandRunner { Cluster = runner.Cluster };
        Assert.Equal(0, await plain.RunAsync("subscription", "create", "bills", "--topic", "orders", "-o", "json"));
        Assert.Equal(StartPosition.Earliest, plain.Cluster.SubscriptionOptions?.From);
        Assert.Empty(plain.Cluster.SubscriptionOptions!.Settings);
        using var document = JsonDocument.Parse(plain.Output);
        Assert.Equal("bills", document.RootElement.GetProperty("name").GetString());
    }

    [Fact]
    public async Task CreateAndDescribe_OfAPattern_NameItsTopics()
    {
        using var runner = new CommandRunner();
        Assert.Equal(0, await runner.RunAsync("subscription", "create", "audit", "--topic", "orders.*"));
        Assert.StartsWith("Created subscription audit to topics orders.*: ", runner.Output, StringComparison.Ordinal);
        runner.Cluster.Subscriptions["audit"] = runner.Cluster.Subscriptions["audit"] with
        {
            Settings = [new("lease", "30s")],
            Partitions =
            [
                new(0, new Offset(1), new Offset(1), new Offset(9), 0, 0, 0) { Topic = "orders.eu", TimeLag = TimeSpan.Zero },
                new(12, new Offset(1), new Offset(1), new Offset(2), 0, 0, 0) { Topic = "orders.eu", TimeLag = TimeSpan.Zero },
            ],
            Unanswered = [new TopicPartition("orders.us", 0)],
        };

        using var describing = new CommandRunner { Cluster = runner.Cluster };
        Assert.Equal(0, await describing.RunAsync("subscription", "describe", "audit"));
        Assert.Equal(
            """
            audit: to topics orders.*
            lease=30s

            PARTITION     READY  DELAYED  IN FLIGHT  RETRYING  DEAD-LETTERING  PARKED  OLDEST
            orders.eu/0       8        0          0         0               0       0     0 s
            orders.eu/12      1        0          0         0               0       0     0 s
            all               9        0          0         0               0       0     0 s
            Dead letters: ?
            Last minute: ? produced, 0 acknowledged, 0 failed, 0 delivered (0 redelivered).
            No response for 1 partition: orders.us/0.

            """,
            describing.Output);
    }

    [Theory]
    [InlineData(0, "?")]
    [InlineData(20, "20?")]
    public async Task List_WithUninspectedRecords_MarksTheDelayedCount(long delayed, string shown)
    {
        using var runner = NewRunner();
        runner.Cluster.Subscriptions["mails"] = Mails with
        {
            Partitions = [Mails.Partitions[0] with { Delayed = delayed, Uninspected = 1_000 }],
        };
        Assert.Equal(0, await runner.RunAsync("subscription", "list"));
        Assert.Equal(shown, runner.Output.Split('\n')[1].Split(' ', StringSplitOptions.RemoveEmptyEntries)[3]);

        using var json = new CommandRunner { Cluster = runner.Cluster };
        Assert.Equal(0, await json.RunAsync("subscription", "describe", "mails", "--output", "json"));
        using var document = JsonDocument.Parse(json.Output);
        Assert.Equal(1_000, document.RootElement.GetProperty("uninspected").GetInt64());
    }

    [Fact]
    public async Task List_Subscriptions_AreShownWithTheirSums()
    {
        using var none = new CommandRunner();
        Assert.Equal(0, await none.RunAsync("subscription", "list"));
        Assert.Equal("No subscriptions.\n", none.Output);

        using var runner = NewRunner();
        Assert.Equal(0, await runner.RunAsync("subscription", "list"));
        Assert.Equal(
            "SUBSCRIPTION  TOPIC   READY  DELAYED  IN FLIGHT  RETRYING  DEAD-LETTERING  PARKED"
            + "      OLDEST  DEAD LETTERS\n"
            + "mails         orders   1003       20         10         5               1       2"
            + "  3 min 05 s            17\n",
            runner.Output);
    }

    [Fact]
    public async Task Describe_Text_ShowsSettingsPartitionsAndWhatIsNotKnown()
    {
        using var runner = NewRunner();
        Assert.Equal(0, await runner.RunAsync("subscription", "describe", "mails"));
        Assert.Equal(
            """
            mails: to topic orders
            lease=30s, failures.max=5

            PARTITION  READY  DELAYED  IN FLIGHT  RETRYING  DEAD-LETTERING  PARKED      OLDEST
                    0   1003       20         10         5               1       2  3 min 05 s
                    2      0        0          0         0               0       0         0 s
                  all   1003       20         10         5               1       2  3 min 05 s
            Dead letters: 17
            Last minute: 4,200 produced, 4,000 acknowledged after 40.0 ms on average, 5 failed, 1,500 delivered (20 redelivered).
            No response for 1 partition: 1.

            """,
            runner.Output);
    }

    [Fact]
    public async Task Describe_Json_HasTheSameNamesWithTheirUnits()
    {
        using var runner = NewRunner();
        Assert.Equal(0, await runner.RunAsync("subscription", "describe", "mails", "--output", "json"));
        using var document = JsonDocument.Parse(runner.Output);
        var root = document.RootElement;
        Assert.Equal("30s", root.GetProperty("config").GetProperty("lease").GetString());
        Assert.Equal(
            (1003, 20, 10, 5, 1, 2, 185),
            (Number(root, "ready"), Number(root, "delayed"), Number(root, "inFlight"), Number(root, "waiting"), Number(root, "dead"),
                Number(root, "parked"), Number(root, "oldestSeconds")));
        Assert.Equal(17, Number(root, "deadLetters"));
        Assert.Equal("orders/1", root.GetProperty("unanswered")[0].GetString());
        Assert.Equal(
            (4200, 4000, 0.04),
            (Number(root.GetProperty("lastMinute"), "produced"), Number(root.GetProperty("lastMinute"), "acked"),
                Number(root.GetProperty("lastMinute"), "processingSeconds")));
        var partition = root.GetProperty("partitions")[0];
        Assert.Equal(
            (100, 150, 1150, 1003),
            (Number(partition, "lowWatermark"), Number(partition, "next"), Number(partition, "highWatermark"), Number(partition, "ready")));

        static double Number(JsonElement element, string name) => element.GetProperty(name).GetDouble();
    }

    [Fact]
    public void Describe_WithParkedDeadRecords_SaysWhyInTextAndJson()
    {
        var parked = Mails with { DeadLetterProblem = "Dead records are parked.\u001b" };

        var text = SubscriptionText.Describe(parked, Palette.Plain);

        Assert.Contains("Dead letters: 17\nDead records are parked.\\u001b\n", text, StringComparison.Ordinal);
        using var json = JsonDocument.Parse(CliJson.Write(SubscriptionJson.From(parked)));
        Assert.Equal(parked.DeadLetterProblem, json.RootElement.GetProperty("deadLetterProblem").GetString());
    }

    [Fact]
    public async Task Alter_Settings_ShowsAllOfThem()
    {
        using var runner = NewRunner();
        Assert.Equal(0, await runner.RunAsync("subscription", "alter", "mails", "--config", "lease=default"));
        Assert.Equal("Altered subscription mails: lease=default\n", runner.Output);

        using var nothing = NewRunner();
        Assert.Equal(ExitCode.Usage, await nothing.RunAsync("subscription", "alter", "mails"));
        Assert.Contains("--config", nothing.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Delete_Confirmed_DeletesTheSubscription()
    {
        using var refused = NewRunner(input: "n\n");
        Assert.Equal(ExitCode.Failed, await refused.RunAsync("subscription", "delete", "mails"));
        Assert.Contains("mails", refused.Cluster.Subscriptions.Keys);

        using var runner = NewRunner(input: "y\n");
        Assert.Equal(0, await runner.RunAsync("subscription", "delete", "mails"));
        Assert.Equal("Deleted subscription mails.\n", runner.Output);
        const string Notice = "Discarded 1,038 unfinished records. Discarded 1 dead letter not yet stored. "
            + "1 partition could not be counted.";
        Assert.Contains(Notice, runner.Error, StringComparison.Ordinal);
        Assert.Empty(runner.Cluster.Subscriptions);
    }

    [Theory]
    [InlineData(
        "subscription describe nope",
        "error: UnknownSubscription: Subscription 'nope' does not exist. See `clusterlog subscription list` or "
        + "`clusterlog queue list`. A queue in a virtual host needs --vhost.")]
    [InlineData("subscription create mails --topic orders", "error: SubscriptionAlreadyExists: Subscription 'mails' exists already. See `clusterlog subscription describe NAME`.")]
    [InlineData("subscription create bills --topic nope", "error: UnknownTopic:")]
    public async Task Command_ThatCannotBeDone_FailsAndSaysWhatToDo(string line, string expected)
    {
        using var runner = NewRunner();
        Assert.Equal(ExitCode.Failed, await runner.RunAsync(line.Split(' ')));
        Assert.StartsWith(expected, runner.Error, StringComparison.Ordinal);
        Assert.Empty(runner.Output);
    }

    [Fact]
    public async Task Describe_WithLettersThatWaitForAnExchange_WarnsOfThem()
    {
        using var runner = NewRunner();
        runner.Cluster.Subscriptions["mails"] = Mails with { LetterPlaces = [new("mails._dlx-1", true, true, 0)] };
        runner.Cluster.Subscriptions["mails._dlx-1"] = Mails;

        Assert.Equal(0, await runner.RunAsync("subscription", "describe", "mails"));

        Assert.Contains("'mails._dlx-1' holds 1,003 dead letters not yet", runner.Error, StringComparison.Ordinal);
    }

    private static CommandRunner NewRunner(string? input = null)
    {
        var cluster = new MemoryCluster().With("orders");
        cluster.Subscriptions.Add(Mails.Name, Mails);
        return new CommandRunner
        {
            Cluster = cluster,
            IsTerminal = input is not null,
            Input = new MemoryStream(Encoding.UTF8.GetBytes(input ?? string.Empty)),
        };
    }
}
