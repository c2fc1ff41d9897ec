using ClusterLog.Cli.Tests.Backups;
using ClusterLog.Cli.Tests.Support;

namespace ClusterLog.Cli.Tests.Commands;

public sealed class RouteCommandTests : BackupTestBase
{
    [Fact]
    public async Task Create_WithTypedArgumentsAndASharedTopic_ListsTheTypesAndWarns()
    {
        const string Arguments = """{"any":null,"n":1,"on":true}""";
        const string Binding = $"amq.headers mine --arguments-json {Arguments}";
        await RunAsync("queue create shared");
        await RunAsync("sns topic create news");
        Assert.Empty((await RunAsync("binding create amq.direct shared")).Error);
        await RunAsync("subscription create mine --topic shared");

        foreach (var line in new[] { $"binding create {Binding}", "sns subscription create news mine" })
        {
            Assert.Contains("get them too: 'shared'", (await RunAsync(line)).Error, StringComparison.Ordinal);
        }

        var missing = await RunAsync("sns subscription create news no");
        Assert.Contains("not exist", missing.Error, StringComparison.Ordinal);
        Assert.Contains(Arguments, (await RunAsync("binding list")).Output, StringComparison.Ordinal);
        Assert.Contains("to queue shared, key ''", (await RunAsync("catalog")).Output, StringComparison.Ordinal);
        var json = string.Concat((await RunAsync("binding list -o json")).Output.Split(' ', '\n'));
        Assert.Contains($"\"arguments\":{Arguments},\"needsRepair\":false", json, StringComparison.Ordinal);
        await RunAsync($"binding delete {Binding}");
    }

    private Task<(string Output, string Error)> RunAsync(string line) =>
        ClusterCli.RunAsync(Cluster, line, ExitCode.Success, Token);
}
