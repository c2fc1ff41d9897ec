using ClusterLog.Cli.Terminal;
using ClusterLog.Cli.Tests.Support;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Tests.Commands;

public sealed class IncompleteResultTests
{
    private const int Epipe = 32;

    [Fact]
    public async Task TopicAlter_ClosedPipe_StillAppliesEveryChange()
    {
        using var output = new BrokenPipeStream(Epipe);
        using var runner = new CommandRunner { Cluster = new MemoryCluster().With("t"), OutputStream = output };
        Assert.Equal(
            0, await runner.RunAsync("topic", "alter", "t", "--partitions", "2", "--config", "retention.time=1d"));
        Assert.Equal("1d", runner.Cluster.Altered?["retention.time"]);
    }

    [Fact]
    public async Task Produce_BadInputAndClosedPipe_StillFails()
    {
        using var output = new BrokenPipeStream(Epipe);
        using var input = new MemoryStream("not json\n"u8.ToArray());
        using var runner =
            new CommandRunner { Cluster = new MemoryCluster().With("t"), Input = input, OutputStream = output };
        Assert.Equal(ExitCode.Failed, await runner.RunAsync("produce", "t", "--format", "json"));
    }

    [Fact]
    public async Task WriteSecret_ClosedPipe_IsNotTakenForAFinishedReader()
    {
        using var output = new BrokenPipeStream(Epipe);
        var console = new CliConsole { Input = Stream.Null, Output = output, Error = TextWriter.Null };
        Assert.False(
            BrokenPipe.Caused(await Assert.ThrowsAsync<IOException>(() => console.WriteSecretAsync("secret"))));
    }

    [Theory]
    [InlineData(false, ExitCode.Failed, @"^error: Incomplete: .* unreachable brokers: 2\.")]
    [InlineData(true, ExitCode.Success, "^$")]
    public async Task Rebalance_UnreachableBroker_FailsUnlessItIsDraining(bool isDraining, int exitCode, string error)
    {
        using var runner = new CommandRunner();
        runner.Cluster.Brokers.Add(new(new(2), "", "", "", isDraining, "", 0, 0, true, false, IsConnected: false));
        Assert.Equal(exitCode, await runner.RunAsync("rebalance", "--execute"));
        Assert.Matches(error, runner.Error);
    }

    [Theory]
    [InlineData("subscription list")]
    [InlineData("subscription describe mails -o json")]
    public async Task Subscriptions_UnansweredPartition_IsNamed(string line)
    {
        using var runner = new CommandRunner();
        runner.Cluster.Subscriptions["mails"] = new("mails", "t", [], []) { Unanswered = [new TopicPartition("t", 1)] };
        Assert.Equal(0, await runner.RunAsync(line.Split(' ')));
        Assert.Equal("warning: The result is incomplete: no leader answered for t/1.", runner.Error.TrimEnd());
    }

    [Theory]
    [InlineData("subscription peek mails", "^warning: Stopped at the default limit of 100")]
    [InlineData("dlq peek mails", "^warning: Stopped at the default limit of 100")]
    [InlineData("subscription peek mails --limit 100", "^$")]
    [InlineData("dlq peek mails --limit 100", "^$")]
    public async Task Peek_AtTheLimit_WarnsUnlessItWasGiven(string line, string error)
    {
        using var runner = new CommandRunner();
        runner.Cluster.Subscriptions["mails"] = new("mails", "t", [], []);
        var record = new ConsumedRecord(new("t", 0), Offset.Zero, DateTimeOffset.UnixEpoch, null, new byte[1], []);
        runner.Cluster.DeadLetters.AddRange(Enumerable.Repeat(record, 100));
        runner.Cluster.Peeked.AddRange(Enumerable.Repeat(new PeekedRecord(record, WorkState.Ready, 0, 0), 100));
        Assert.Equal(0, await runner.RunAsync(line.Split(' ')));
        Assert.Matches(error, runner.Error);
    }

    [Fact]
    public async Task GroupList_UnansweredPartition_SaysThatTheLagIsUnknown()
    {
        using var runner = new CommandRunner { Cluster = new MemoryCluster().WithGroup("g") };
        runner.Cluster.Groups["g"] = runner.Cluster.Groups["g"] with { Unanswered = [new TopicPartition("t", 1)] };
        Assert.Equal(0, await runner.RunAsync("group", "list"));
        Assert.EndsWith(" ?\n", runner.Output, StringComparison.Ordinal);
        Assert.Contains("The lag of 1 group is unknown", runner.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task GroupDescribe_UnansweredPartition_HasNoTotalLag()
    {
        using var runner = new CommandRunner { Cluster = new MemoryCluster().WithGroup("g") };
        runner.Cluster.Groups["g"] = runner.Cluster.Groups["g"] with { Unanswered = [new TopicPartition("t", 1)] };
        Assert.Equal(0, await runner.RunAsync("group", "describe", "g", "-o", "json"));
        Assert.Matches("\"lag\": ?null", runner.Output);
        Assert.Contains("no leader answered for t/1", runner.Error, StringComparison.Ordinal);
    }
}
