using System.Text.Json.Nodes;
using ClusterLog.Cli.Tests.Backups;
using ClusterLog.Cli.Tests.Support;

namespace ClusterLog.Cli.Tests.Commands;

public sealed class ChannelCommandTests : BackupTestBase
{
    [Fact]
    public async Task Channel_SubscribedAndPublished_IsListedAndPrinted()
    {
        Assert.Matches("Give a channel or --pattern", await RunAsync("channel subscribe", ExitCode.Usage));
        var text = RunAsync("channel subscribe news.a --max 1");
        var json = RunAsync("channel subscribe --pattern news.* --max 1 -o json");
        var listed = "";
        while (!listed.Contains("news.a", StringComparison.Ordinal) || !listed.Contains('*', StringComparison.Ordinal))
        {
            Assert.False(text.IsCompleted || json.IsCompleted);
            listed = await RunAsync("channel list");
        }

        Assert.Matches(@"news\.a +channel +1\nnews\.\* +pattern +1", listed);
        Assert.Equal("Published 1 message to 2 receivers.\n", await RunAsync("channel publish news.a hello"));
        Assert.Equal("hello\n", await text);
        Assert.Equal(
            """{"channel":"news.a","pattern":"news.*","value":"hello"}""", JsonNode.Parse(await json)!.ToJsonString());
    }

    private async Task<string> RunAsync(string line, int exitCode = ExitCode.Success)
    {
        var (output, error) = await ClusterCli.RunAsync(Cluster, line, exitCode, Token);
        return exitCode == ExitCode.Success ? output : error;
    }
}
