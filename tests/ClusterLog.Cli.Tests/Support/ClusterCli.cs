using System.Text;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client.Testing;

namespace ClusterLog.Cli.Tests.Support;

/// <summary>Runs command lines against real brokers.</summary>
internal static class ClusterCli
{
    public static async Task<(string Output, string Error)> RunAsync(
        TestCluster cluster, string line, int exitCode, CancellationToken cancellationToken)
    {
        using var output = new MemoryStream();
        using var error = new StringWriter();
        var host = new CliHost
        {
            Console = new CliConsole { Input = Stream.Null, Output = output, Error = error },
            Variable = name => name == "CLUSTERLOG_BOOTSTRAP" ? string.Join(',', cluster.Bootstrap) : null,
        };
        var code = await new CommandLine(host).RunAsync(line.Split(' '), cancellationToken);
        Assert.True(code == exitCode, $"`{line}` exited with {code}: {error}");
        return (Encoding.UTF8.GetString(output.ToArray()), error.ToString());
    }
}
