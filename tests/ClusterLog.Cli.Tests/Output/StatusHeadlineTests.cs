using ClusterLog.Cli.Tests.Support;
using ClusterLog.Client;

namespace ClusterLog.Cli.Tests.Output;

public sealed class StatusHeadlineTests
{
    [Fact]
    public async Task Status_WithABrokenPath_NamesItInTheFirstLine()
    {
        const string Warning = "the path between brokers 1 and 2 is broken";
        var broker = new BrokerStatus(new(1), "a:1", "a:2", "a:3", true, "0.4.0", TimeSpan.Zero, null)
        {
            Reasons = [Warning],
        };
        var cluster = new MemoryCluster { Status = new("test", broker.Id, [broker], []) };
        using var runner = new CommandRunner { Cluster = cluster };

        await runner.RunAsync("cluster", "status");

        Assert.StartsWith($"Cluster test: healthy, but {Warning}\n", runner.Output, StringComparison.Ordinal);
    }
}
