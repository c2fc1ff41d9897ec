using System.Text;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client.Testing;

namespace ClusterLog.Cli.Tests.Support;

/// <summary>One broker for the tests of schemas, which use names of their own.</summary>
public sealed class SchemaCluster : IAsyncLifetime
{
    internal TestCluster Cluster { get; private set; } = null!;

    public async ValueTask InitializeAsync() => Cluster = await TestCluster.StartAsync();

    public ValueTask DisposeAsync() => Cluster.DisposeAsync();

    /// <summary>Runs a command line. In the input, single quotes stand for double quotes.</summary>
    internal async Task<(string Output, string Error)> RunAsync(
        string line, string input = "", int exitCode = 0, bool isTerminal = false, Encoding? encoding = null)
    {
        using var source = new MemoryStream((encoding ?? Encoding.UTF8).GetBytes(input.Replace('\'', '"')));
        using var output = new MemoryStream();
        using var error = new StringWriter();
        var host = new CliHost
        {
            Console = new CliConsole { Input = source, Output = output, Error = error, IsOutputTerminal = isTerminal },
            Variable = name => name == "CLUSTERLOG_BOOTSTRAP" ? Cluster.Bootstrap[0] : null,
        };
        var code = await new CommandLine(host).RunAsync(line.Split(' '), TestContext.Current.CancellationToken);
        Assert.True(code == exitCode, $"`{line}` exited with {code}: {error}");
        return (Encoding.UTF8.GetString(output.ToArray()).Replace('"', '\''), error.ToString());
    }
}
