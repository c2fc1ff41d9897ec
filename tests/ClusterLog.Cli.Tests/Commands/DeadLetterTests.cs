using System.Text;
using System.Text.Json;
using ClusterLog.Cli.Tests.Support;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Tests.Commands;

public sealed class DeadLetterTests : IAsyncDisposable
{
    private readonly MemoryCluster _cluster = new();

    public DeadLetterTests()
    {
        _cluster.Subscriptions.Add("mails", new SubscriptionDescription("mails", "orders", [], []));
        _cluster.DeadLetters.AddRange([Letter(3, "7", "bad\nvalue"), Letter(5, "8", "late")]);
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task List_RecordsThatWaitForATopic_AreCountedAndExplained()
    {
        var progress = new SubscriptionProgress(0, new(0), new(3), new(3), 0, 0, 3);
        var parking = new SubscriptionDescription("jobs", "jobs", [], [progress]) { DeadLetterProblem = "No topic." };
        _cluster.Subscriptions.Add("jobs", parking);

        var text = await RunAsync("dlq", "list");
        Assert.EndsWith("\njobs has 3 parked records. No topic.\n", text, StringComparison.Ordinal);
        var parked = JsonElement.Parse(await RunAsync("dlq", "list", "jobs", "-o", "json")).GetProperty("parked");
        Assert.Equal(3, Assert.Single(parked.EnumerateArray()).GetProperty("records").GetInt32());
    }

    [Fact]
    public async Task List_Letters_AreCounted()
    {
        Assert.Equal("SUBSCRIPTION  TOPIC       DEAD LETTERS\nmails         mails.dead             2\n", await RunAsync("dlq", "list"));
        using var document = JsonDocument.Parse(await RunAsync("dlq", "list", "mails", "-o", "json"));
        Assert.Equal(2, document.RootElement.GetProperty("subscriptions")[0].GetProperty("deadLetters").GetInt32());

        using var runner = new CommandRunner { Cluster = _cluster };
        Assert.Equal(ExitCode.Failed, await runner.RunAsync("dlq", "list", "bills"));
        Assert.Contains("UnknownSubscription", runner.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Peek_Letters_AreLinesWithWhatHasHappened()
    {
        Assert.Equal("orders/1@3\t2\tbad value\tv3\norders/1@5\t2\tlate\tv5\n", await RunAsync("dlq", "peek", "mails"));
        Assert.Equal("orders/1@3\t2\tbad value\tv3\n", await RunAsync("dlq", "peek", "mails", "--limit", "1"));
        Assert.Contains("clusterlog.failed.reason", await RunAsync("dlq", "peek", "mails", "-o", "json"), StringComparison.Ordinal);
        Assert.Equal(2, _cluster.DeadLetters.Count);
    }

    [Fact]
    public async Task Show_OfAPosition_PrintsTheExceptionAsText()
    {
        var exception = RecordHeader.Text("clusterlog.failed.exception", "IOException: \u001b[2J\n   at Send()\n");
        var second = _cluster.DeadLetters[1];
        _cluster.DeadLetters[1] = second with { Headers = [.. second.Headers, exception] };

        var shown = await RunAsync("dlq", "show", "mails", "orders/1@5");

        Assert.StartsWith("Original: orders/1@5\n", shown, StringComparison.Ordinal);
        Assert.EndsWith(
            "Header:   tenant=8\nValue:    v5\nException:\n  IOException: \\u001b[2J\n     at Send()\n",
            shown,
            StringComparison.Ordinal);
        Assert.StartsWith("Original: orders/1@3\n", await RunAsync("dlq", "show", "mails"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Show_TypedLetter_PrintsTheTypeAsText()
    {
        var first = _cluster.DeadLetters[0];
        _cluster.DeadLetters[0] = first with { Headers = [RecordHeader.Text("ce_type", "a\u001b"), .. first.Headers] };

        Assert.Contains("\nType:     a\\u001b\n", await RunAsync("dlq", "show", "mails"), StringComparison.Ordinal);
        var json = await RunAsync("dlq", "peek", "mails", "-o", "json");
        Assert.Contains("\"value\":\"a\\u001B\"", json, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Edit_WithType_ReplacesOnlyThatHeader()
    {
        await RunAsync("dlq", "edit", "mails", "orders/1@5", "--type", "new");

        RecordHeader[] headers = [RecordHeader.Text("ce_type", "old"), RecordHeader.Text("tenant", "8")];
        var copy = _cluster.RedriveOptions!.EditCopy!(new("orders", "v5"u8.ToArray()) { Headers = headers });
        Assert.Equal(
            ["tenant=8", "ce_type=new"],
            copy.Headers!.Select(header => $"{header.Name}={Encoding.UTF8.GetString(header.Value!.Value.Span)}"));
    }

    [Fact]
    public async Task Edit_OfAGroupsLetter_RedrivesOnlyThatOneAsAChangedCopy()
    {
        Assert.Equal(
            "Redrove 1 record to group billing.\n",
            await RunAsync("dlq", "edit", "billing", "orders/1@5", "--group", "--value", "mended"));

        var copy = _cluster.RedriveOptions!.EditCopy!(new("orders", "v5"u8.ToArray()) { Key = "k"u8.ToArray() });
        Assert.Equal("kmended", Encoding.UTF8.GetString([.. copy.Key!.Value.Span, .. copy.Value!.Value.Span]));
        Assert.Equal("3", Assert.Single(_cluster.DeadLetters).GetHeader("clusterlog.failed.offset"));
    }

    [Theory]
    [InlineData("dlq edit mails orders/1@3", "Give --value, --key or --type")]
    [InlineData("dlq edit mails orders/1@4 --value x", "No dead letter of mails is waiting for 'orders/1@4'")]
    public async Task Edit_WithBadInput_ChangesNothing(string line, string expected)
    {
        using var runner = new CommandRunner { Cluster = _cluster };
        Assert.NotEqual(ExitCode.Success, await runner.RunAsync(line.Split(' ')));
        Assert.Contains(expected, runner.Error, StringComparison.Ordinal);
        Assert.Equal(2, _cluster.DeadLetters.Count);
    }

    [Fact]
    public async Task Redrive_ByAHeader_TakesThoseAndTellsWhatIsGone()
    {
        Assert.Equal(
            "Redrove 1 record to mails.\n"
            + "Kept 1 dead letter whose original is deleted or has expired. Use --copies to produce copies.\n",
            await RunAsync("dlq", "redrive", "mails", "--where", "tenant=8", "--rate", "10", "--limit", "5"));
        Assert.Equal((10.0, 5), (_cluster.RedriveOptions!.Rate, _cluster.RedriveOptions.RecordsMax));
        using var document = JsonDocument.Parse(await RunAsync("dlq", "redrive", "mails", "--copies", "-o", "json"));
        Assert.Equal(1, document.RootElement.GetProperty("redriven").GetInt32());
        using var wrong = new CommandRunner { Cluster = _cluster };
        Assert.Equal(ExitCode.Usage, await wrong.RunAsync("dlq", "redrive", "mails", "--where", "tenant"));
    }

    [Fact]
    public async Task Redrive_Detached_IsListedAndCancelled()
    {
        _cluster.Redrives.Add(new("mails", 1, RedriveState.Failed, 2, 0, 0) { Failure = "bad\u001b[2J" });
        using var started = JsonDocument.Parse(await RunAsync("dlq", "redrive", "mails", "--detach", "-o", "json"));
        Assert.Equal(2, started.RootElement.GetProperty("id").GetInt32());
        Assert.Equal(2, _cluster.DeadLetters.Count);

        var listed = await RunAsync("dlq", "jobs");
        Assert.Matches("mails +2 +queued +0 +0 +2 ", listed);
        Assert.Contains("Job 1 of mails failed: bad", listed, StringComparison.Ordinal);
        Assert.DoesNotContain('\u001b', listed);

        await RunAsync("dlq", "cancel", "mails");
        Assert.Equal([RedriveState.Failed, RedriveState.Cancelled], _cluster.Redrives.Select(static job => job.State));
        Assert.Equal("No active redrive jobs.\n", await RunAsync("dlq", "cancel", "mails"));
    }

    [Fact]
    public async Task Purge_WithoutAnybodyToAsk_WantsYes()
    {
        using var runner = new CommandRunner { Cluster = _cluster };
        Assert.Equal(ExitCode.Usage, await runner.RunAsync("dlq", "purge", "mails"));
        Assert.Equal("Purged 2 dead letters of mails.\n", await RunAsync("dlq", "purge", "mails", "--yes"));
        Assert.Equal("{\n  \"name\": \"mails\",\n  \"purged\": 0\n}\n", await RunAsync("dlq", "purge", "mails", "--yes", "-o", "json"));
    }

    [Theory]
    [InlineData("dlq redrive mails")]
    [InlineData("dlq purge mails --yes -o json")]
    public async Task RedriveAndPurge_ConsumerHoldsLetters_WarnAndSucceed(string command)
    {
        _cluster.HeldLetters = 3;
        using var runner = new CommandRunner { Cluster = _cluster };

        Assert.Equal(ExitCode.Success, await runner.RunAsync(command.Split(' ')));

        Assert.Contains("warning: Skipped 3 dead letters held by a consumer", runner.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("held", runner.Output, StringComparison.Ordinal);
    }

    private static ConsumedRecord Letter(long offset, string tenant, string reason) => new(
        new TopicPartition("mails.dead", 0),
        new Offset(offset),
        default,
        null,
        Encoding.UTF8.GetBytes($"v{offset}"),
        [
            RecordHeader.Text("tenant", tenant),
            RecordHeader.Text("clusterlog.failed.topic", "orders"),
            RecordHeader.Text("clusterlog.failed.partition", "1"),
            RecordHeader.Text("clusterlog.failed.offset", $"{offset}"),
            RecordHeader.Text("clusterlog.failed.failures", "2"),
            RecordHeader.Text("clusterlog.failed.reason", reason),
        ]);

    private async Task<string> RunAsync(params string[] arguments)
    {
        using var runner = new CommandRunner { Cluster = _cluster };
        Assert.Equal(ExitCode.Success, await runner.RunAsync(arguments));
        return runner.Output;
    }
}
