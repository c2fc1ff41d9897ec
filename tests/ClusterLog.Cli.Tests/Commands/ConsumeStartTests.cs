using ClusterLog.Cli.Commands;
using ClusterLog.Cli.Tests.Support;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Tests.Commands;

public sealed class ConsumeStartTests
{
    [Theory]
    [InlineData("--last 2", "2435")]
    [InlineData("--tail 1 -p 1", "5")]
    [InlineData("--last 9", "024135")]
    [InlineData("--last 2 --follow --limit 1", "2")]
    public async Task Consume_Last_PrintsTheEndOfEachPartition(string options, string expected)
    {
        using var runner = NewRunner();
        Assert.Equal(0, await runner.RunAsync(["consume", "T", .. options.Split(' ')]));
        Assert.Equal(expected, runner.Output.ReplaceLineEndings(""));
    }

    [Theory]
    [InlineData("--from 1798354800000", 1, "^error: OffsetOutOfRange: .* past the end .*@1798354800000")]
    [InlineData("--from 4 --reset latest", 0, "^warning: Offset 4 is past the end")]
    [InlineData("--from 3", 0, "^$")]
    [InlineData("--from @1798354800000", 0, "^$")]
    public async Task Consume_From_ReportsOnlyAnOffsetPastTheEnd(string options, int exitCode, string error)
    {
        using var runner = NewRunner();
        Assert.Equal(exitCode, await runner.RunAsync(["consume", "T", .. options.Split(' ')]));
        Assert.Matches(error, runner.Error);
    }

    [Fact]
    public async Task FindStart_CompactedTrimmedAndGrowingLog_CountsRecords()
    {
        for (var seed = 0; seed < 500; seed++)
        {
            var random = new Random(seed);
            var (earliest, count, density) = (random.Next(50), random.Next(1, 30), random.NextDouble());
            var end = earliest + random.Next(200);
            Offset[] log = [.. Enumerable.Range(earliest, 210).Where(_ => random.NextDouble() < density).Select(i => new Offset(i))];
            var start = await TopicTail.FindStartAsync(
                first => log.Where(one => one.Value >= first).ToAsyncEnumerable(), earliest, end, count, TestContext.Current.CancellationToken);
            var stored = log.Where(one => one.Value < end).ToArray();
            Assert.True(stored.TakeLast(count).SequenceEqual(stored.SkipWhile(one => one < start)), $"Seed {seed}");
        }
    }

    private static CommandRunner NewRunner()
    {
        var cluster = new MemoryCluster().With("T", 2);
        foreach (var digit in "012345"u8)
        {
            cluster.Append(new ProducerRecord("T", new[] { digit }), _ => { });
        }

        return new CommandRunner { Cluster = cluster };
    }
}
