using ClusterLog.Cli.Tests.Support;
using ClusterLog.Client.Testing;

namespace ClusterLog.Cli.Tests.Commands;

public sealed class FirstStepsTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => File.Delete(_file);

    [Fact]
    public async Task JsonLinesWithBlankLines_InAQueue_AreFoundAndConsumed()
    {
        await using var cluster = await TestCluster.StartAsync(new(), Token);
        await File.WriteAllTextAsync(_file, "{\"n\":1}\r\n\r\n{\"n\":2}\r\n{\"n\":3}\r\n \r\n", Token);
        await RunAsync("queue create jobs");
        await RunAsync($"produce jobs --file {_file} --format text");

        Assert.Equal("{\"n\":1}\n{\"n\":2}\n{\"n\":3}\n", await RunAsync("consume jobs"));
        Assert.Equal("{\"n\":2}\n", await RunAsync("consume jobs --where value.n>1 --max 1"));
        await RunAsync("consume jobs --where value.n>", ExitCode.Usage);
        await RunAsync("consume jobs --where value.n>1 --group g", ExitCode.Usage);
        Assert.Equal("{\"n\":1}\n", await RunAsync("queue consume jobs --max 1"));
        Assert.Equal(await RunAsync("queue alter --help"), await RunAsync("help queue alter"));
        await RunAsync("help nothing", ExitCode.Usage);

        async Task<string> RunAsync(string line, int exitCode = ExitCode.Success) =>
            (await ClusterCli.RunAsync(cluster, line, exitCode, Token)).Output;
    }

    [Fact]
    public void Queue_ComparedWithSubscription_HasTheSameCommands()
    {
        using var runner = new CommandRunner();
        var names = runner.CommandLine.Parse([]).RootCommandResult.Command.Subcommands
            .ToDictionary(one => one.Name, one => one.Subcommands.Select(command => command.Name));

        Assert.Empty(names["subscription"].Except(names["queue"]));
    }
}
