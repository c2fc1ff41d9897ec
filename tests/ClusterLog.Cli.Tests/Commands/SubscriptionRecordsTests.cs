using System.Text;
using System.Text.Json;
using ClusterLog.Cli.Tests.Support;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Tests.Commands;

/// <summary>The commands about single records of a subscription: seek, peek and trace.</summary>
public sealed class SubscriptionRecordsTests
{
    private static readonly DateTimeOffset Noon = new(2026, 1, 31, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public async Task Seek_ToAPosition_ShowsWhereItGoesOn()
    {
        using var runner = NewRunner();
        Assert.Equal(0, await runner.RunAsync("subscription", "seek", "mails", "--to", "2026-01-31T12:00:00Z", "--partition", "0"));
        Assert.Equal(
            "Subscription mails now resumes at these offsets:\nPARTITION  OFFSET\norders/0      100\n", runner.Output);
        Assert.Equal((StartPosition.AtTimestamp(Noon), new SeekOptions { Partition = 0 }), runner.Cluster.Sought);

        using var json = NewRunner();
        Assert.Equal(0, await json.RunAsync("subscription", "seek", "mails", "--to", "latest", "--skip-earlier", "-o", "json"));
        Assert.Equal((StartPosition.Latest, new SeekOptions { SkipEarlier = true }), json.Cluster.Sought);
        using var document = JsonDocument.Parse(json.Output);
        Assert.Equal(100, document.RootElement.GetProperty("partitions")[0].GetProperty("next").GetInt64());
    }

    [Theory]
    [InlineData("subscription seek mails", "--to")]
    [InlineData("subscription seek mails --to latest", "--to latest needs --skip-earlier")]
    [InlineData(
        "subscription peek mails --state gone",
        "--state must be one of ready, delayed, in-flight, retrying, parked; found 'gone'.")]
    [InlineData("subscription trace mails 0 -1", "OFFSET")]
    [InlineData("subscription trace mails 0 x", "OFFSET must be a whole number, 0 or more; found 'x'.")]
    public async Task Command_ThatMakesNoSense_SaysWhatIsWrong(string line, string expected)
    {
        using var runner = NewRunner();
        Assert.Equal(ExitCode.Usage, await runner.RunAsync(line.Split(' ')));
        Assert.Contains(expected, runner.Error, StringComparison.Ordinal);
        Assert.Null(runner.Cluster.Sought);
    }

    [Fact]
    public async Task Peek_Records_AreALineEach()
    {
        using var runner = NewRunner();
        var record = new ConsumedRecord(new("orders", 3), new Offset(42), Noon, null, "v"u8.ToArray(), []);
        runner.Cluster.Peeked.Add(new PeekedRecord(record, WorkState.Waiting, Deliveries: 2, Failures: 1) { At = Noon });
        runner.Cluster.Peeked.Add(new PeekedRecord(record with { Value = null }, WorkState.Waiting, 0, 0));
        Assert.Equal(0, await runner.RunAsync("subscription", "peek", "mails", "--state", "waiting", "--limit", "5"));
        Assert.Equal("orders/3\t42\t2\t1\t2026-01-31T12:00:00.000Z\tv\norders/3\t42\t0\t0\t-\t\n", runner.Output);
        Assert.Equal(new PeekOptions { State = WorkState.Waiting, RecordsMax = 5 }, runner.Cluster.PeekOptions);

        using var json = new CommandRunner { Cluster = runner.Cluster };
        Assert.Equal(0, await json.RunAsync("subscription", "peek", "mails", "--output", "json"));
        Assert.Equal(new PeekOptions(), json.Cluster.PeekOptions);
        Assert.Contains("\"offset\":42", json.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Trace_OfARecord_ShowsItsLife()
    {
        using var runner = NewRunner();
        runner.Cluster.WorkEvents.AddRange(
        [
            new WorkEvent(WorkEventKind.Appended, Noon),
            new WorkEvent(WorkEventKind.Leased, Noon) { Worker = "me@here", Deliveries = 1, Until = Noon.AddSeconds(30) },
            new WorkEvent(WorkEventKind.Failed, Noon) { Worker = "me@here", Reason = "no\nroute", Until = Noon.AddSeconds(1) },
            new WorkEvent(WorkEventKind.Acked, Noon) { Worker = "me@here", IsTooLate = true },
        ]);
        Assert.Equal(0, await runner.RunAsync("subscription", "trace", "mails", "0", "4711"));
        Assert.Equal(
            """
            TIME                      EVENT         WORKER   DETAILS
            2026-01-31T12:00:00.000Z  appended      -
            2026-01-31T12:00:00.000Z  leased        me@here  delivery 1; until 2026-01-31T12:00:30.000Z
            2026-01-31T12:00:00.000Z  failed        me@here  due at 2026-01-31T12:00:01.000Z; no route
            2026-01-31T12:00:00.000Z  acknowledged  me@here  ignored: the lease had ended

            """,
            runner.Output);

        using var json = new CommandRunner { Cluster = runner.Cluster };
        Assert.Equal(0, await json.RunAsync("subscription", "trace", "mails", "0", "4711", "-o", "json"));
        using var document = JsonDocument.Parse(json.Output);
        Assert.Equal("me@here", document.RootElement.GetProperty("events")[1].GetProperty("worker").GetString());
        Assert.Equal("done", document.RootElement.GetProperty("events")[3].GetProperty("event").GetString());

        using var gone = NewRunner();
        Assert.Equal(ExitCode.Failed, await gone.RunAsync("subscription", "trace", "mails", "0", "5"));
        Assert.StartsWith("error: OffsetOutOfRange: orders/0 does not hold offset 5.", gone.Error, StringComparison.Ordinal);

        using var other = NewRunner();
        Assert.Equal(ExitCode.Failed, await other.RunAsync("subscription", "trace", "mails", "0", "5", "--topic", "bills"));
        Assert.Contains("bills/0 does not hold offset 5.", other.Error, StringComparison.Ordinal);
    }

    private static CommandRunner NewRunner()
    {
        var cluster = new MemoryCluster().With("orders");
        cluster.Subscriptions.Add("mails", new SubscriptionDescription(
            "mails", "orders", [], [new(0, new Offset(100), new Offset(150), new Offset(1150), 10, 5, 1)]));
        return new CommandRunner { Cluster = cluster, Input = new MemoryStream(Encoding.UTF8.GetBytes(string.Empty)) };
    }
}
