using System.Text;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client.Testing;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Cli.Tests.Commands;

public sealed class UpgradeCommandTests
{
    private static readonly int Newest = FeatureLevel.Spoken.Highest;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task NewCluster_WithTheSetting_StartsAtTheNewestLevelAndHoldsTheNext()
    {
        await using var cluster = await TestCluster.StartAsync(
            new() { Configure = static options => options.Upgrade.Hold = true }, Token);

        Assert.Matches($"level: {Newest}.*\nHold: on.*\n.*Upgrade.Hold: 1", await RunAsync(cluster, "status"));
    }

    [Fact]
    public async Task Hold_LastsUntilFinalize()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Token);

        Assert.Matches("Hold: off", await RunAsync(cluster, "status"));
        Assert.Matches("Hold: on", await RunAsync(cluster, "hold"));
        Assert.Matches("Hold: off", await RunAsync(cluster, "finalize"));
    }

    private static async Task<string> RunAsync(TestCluster cluster, string verb)
    {
        using var output = new MemoryStream();
        var console = new CliConsole { Input = Stream.Null, Output = output, Error = TextWriter.Null };
        string[] arguments = ["cluster", "upgrade", verb, "--bootstrap", cluster.Bootstrap[0]];
        Assert.Equal(0, await new CommandLine(new CliHost { Console = console }).RunAsync(arguments, Token));
        return Encoding.UTF8.GetString(output.ToArray());
    }
}
