using System.Text;
using ClusterLog.Cli;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client.Testing;

namespace ClusterLog.Conventions.Tests.Documents;

/// <summary>What a page of docs/guides/patterns says is what happens: with its commands, its program and a real broker.</summary>
public class PatternPageTests
{
    public static TheoryData<string> Names => [.. PatternPage.Names];

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory]
    [MemberData(nameof(Names))]
    [Trait("Category", "Sweep")]
    public async Task Program_OfEachPage_PrintsWhatThePageSays(string name)
    {
        var page = PatternPage.Read(name);
        Assert.NotEmpty(page.Commands);
        Assert.NotEmpty(page.Prints);
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Cancelled);
        foreach (var command in page.Commands)
        {
            await RunAsync(command, cluster.Bootstrap[0]);
        }

        Assert.Equal(page.Prints, await RunAsync(page.Program, cluster.Bootstrap[0], page.Prints.Count));
    }

    private static async Task RunAsync(string[] command, string broker)
    {
        using var output = new MemoryStream();
        using var error = new StringWriter();
        var line = new CommandLine(new CliHost { Console = new CliConsole { Input = Stream.Null, Output = output, Error = error } });
        Assert.Equal(CommandLine.ProgramName, command[0]);
        var code = await line.RunAsync([.. command[1..], "--bootstrap", broker], Cancelled);
        Assert.True(code == ExitCode.Success, $"{string.Join(' ', command)}: {error}{Encoding.UTF8.GetString(output.ToArray())}");
    }

    /// <summary>Runs a program, interrupts it when it has printed so much, and gives all that it has printed when it ends.</summary>
    private static async Task<List<string>> RunAsync(string[] snippets, string broker, int lines)
    {
        var program = new RunningProgram(snippets, broker);
        var printed = new List<string>();
        await foreach (var line in program.ReadLinesAsync())
        {
            printed.Add(line);
            if (printed.Count == lines)
            {
                program.Interrupt();
            }
        }

        return printed;
    }
}
