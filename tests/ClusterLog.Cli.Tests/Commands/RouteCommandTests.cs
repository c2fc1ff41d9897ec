using System.Text;
using ClusterLog.Cli.Terminal;
using ClusterLog.Cli.Tests.Backups;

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
        var json = string.Concat((await RunAsync("binding list -o json")).Output.Split(' ', '\n'));
        Assert.Contains($"\"arguments\":{Arguments},\"needsRepair\":false", json, StringComparison.Ordinal);
        await RunAsync($"binding delete {Binding}");
    }

    private async Task<(string Output, string Error)> RunAsync(string line)
    {
        using var output = new MemoryStream();
        using var error = new StringWriter();
        var host = new CliHost
        {
            Console = new CliConsole { Input = Stream.Null, Output = output, Error = error },
            Variable = name => name == "CLUSTERLOG_BOOTSTRAP" ? Cluster.Bootstrap[0] : null,
        };
        var code = await new CommandLine(host).RunAsync(line.Split(' '), Token);
        Assert.True(code == ExitCode.Success, $"`{line}` exited with {code}: {error}");
        return (Encoding.UTF8.GetString(output.ToArray()), error.ToString());
    }
}
