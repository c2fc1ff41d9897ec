using System.Text;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client;

namespace ClusterLog.Cli.Tests.Backups;

[Trait("Category", "Sweep")]
public sealed class PausedRestoreTests : BackupTestBase
{
    [Fact]
    public async Task Pause_ThroughABackupAndARestart_LastsUntilResumed()
    {
        await Client.Admin.CreateSubscriptionAsync("q", "t", cancellationToken: Token);
        await Client.Admin.ResetGroupAsync("g", new() { Topic = "t", Create = true, To = StartPosition.Latest }, Token);
        await ProduceAsync(Record("a"));
        Assert.Equal("Paused subscription q.\n", await CliAsync("subscription pause q"));
        Assert.Equal("Paused group g.\n", await CliAsync("group pause g"));

        await BackupAsync("create");
        await ReplaceClusterAsync();
        await BackupAsync("restore");
        await Cluster.StopBrokerAsync();
        await Cluster.StartBrokerAsync(cancellationToken: Token);

        Assert.StartsWith("g: paused,", await CliAsync("group describe g"), StringComparison.Ordinal);
        Assert.Matches("\"isPaused\": ?true", await CliAsync("group list -o json"));
        Assert.Contains("q (paused)", await CliAsync("queue list"), StringComparison.Ordinal);
        await using var worker = Client.OpenWorker("q");
        Assert.Empty(await worker.ReceiveAsync(1, TimeSpan.Zero, Token));
        Assert.Equal("Resumed queue q.\n", await CliAsync("queue resume q"));
        Assert.Equal("Resumed group g.\n", await CliAsync("group resume g"));
        Assert.Single(await worker.ReceiveAsync(1, cancellationToken: Token));
        Assert.False((await Client.Admin.DescribeGroupAsync("g", Token)).IsPaused);
    }

    private async Task<string> CliAsync(string arguments)
    {
        using var output = new MemoryStream();
        using var error = new StringWriter();
        var console = new CliConsole { Input = Stream.Null, Output = output, Error = error };
        var code = await new CommandLine(new CliHost { Console = console })
            .RunAsync([.. arguments.Split(' '), "--bootstrap", Cluster.Bootstrap[0]], Token);
        Assert.True(code == 0, $"Exit code {code}: {error}");
        return Encoding.UTF8.GetString(output.ToArray());
    }
}
