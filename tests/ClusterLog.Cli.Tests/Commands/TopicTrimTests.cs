using System.Text;
using ClusterLog.Cli.Tests.Support;
using ClusterLog.Client;

namespace ClusterLog.Cli.Tests.Commands;

public sealed class TopicTrimTests
{
    [Theory]
    [InlineData("y\n", true)]
    [InlineData("\n", false)]
    public async Task Purge_OnATerminal_Asks(string answer, bool isPurged)
    {
        using var runner = new CommandRunner { Input = new MemoryStream(Encoding.UTF8.GetBytes(answer)), IsTerminal = true };
        Assert.Equal(isPurged ? 0 : 1, await runner.RunAsync("topic", "purge", "orders"));
        Assert.Equal(isPurged ? StartPosition.Latest : (StartPosition?)null, runner.Cluster.TrimmedBefore);
        Assert.Contains("Delete all records in every partition of topic 'orders'?", runner.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("topic trim orders --yes")]
    [InlineData("topic trim orders --before 5")]
    [InlineData("topic trim orders --before -5 --yes")]
    public async Task Trim_WithoutAValidPositionOrConfirmation_DeletesNothing(string line)
    {
        using var runner = new CommandRunner();
        Assert.Equal(2, await runner.RunAsync(line.Split(' ')));
        Assert.Null(runner.Cluster.TrimmedBefore);
    }

    [Fact]
    public async Task Trim_AsJson_PrintsTheNewStart()
    {
        using var runner = new CommandRunner();
        Assert.Equal(0, await runner.RunAsync("topic", "trim", "orders", "--before", "5", "--partition", "2", "-y", "-o", "json"));
        Assert.Equal(StartPosition.AtOffset(5), runner.Cluster.TrimmedBefore);
        Assert.Equal(
            """{"name":"orders","partitions":[{"partition":2,"earliestOffset":5}]}""",
            runner.Output.Replace(" ", "", StringComparison.Ordinal).ReplaceLineEndings(""));
    }
}
