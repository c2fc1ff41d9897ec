using System.Diagnostics;
using ClusterLog.Chaos.Brokers;
using ClusterLog.Chaos.Swarm.Clients;
using ClusterLog.Chaos.Swarm.Ledgers;

namespace ClusterLog.Chaos.Swarm.Commands;

/// <summary>Runs the <c>clusterlog</c> program, as an operator would. Thread safe.</summary>
internal sealed class Cli(TimeProvider time)
{
    private const int ExitCodeMax = 3;

    /// <summary>Some commands, such as a redrive into a paused queue, wait for as long as it takes.</summary>
    private static readonly TimeSpan RunTimeMax = TimeSpan.FromSeconds(60);

    // CLUSTERLOG_TOOLS has precompiled programs, which start in a fraction of the time.
    private readonly string[] _program = Environment.GetEnvironmentVariable("CLUSTERLOG_TOOLS") is { } tools
        ? [Path.Combine(tools, "clusterlog")]
        : ["dotnet", BrokerCommand.BuiltBeside("../src/ClusterLog.Cli", "clusterlog.dll")];

    /// <param name="ledger">A lane's. It gets a violation if the program crashes, since that is no refusal.</param>
    public async Task<CliResult> RunAsync(
        Site site, Ledger? ledger, IReadOnlyList<string> arguments, string input, CancellationToken cancellationToken)
    {
        string[] common = ["--bootstrap", string.Join(',', site.Bootstrap), "--timeout", "15s"];
        var info = new ProcessStartInfo(_program[0], [.. _program[1..], .. arguments, .. common])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Process.Start(info)!;
        using var late = new CancellationTokenSource(RunTimeMax, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        await using var killing = either.Token.Register(process.Kill);
        var output = process.StandardOutput.ReadToEndAsync(CancellationToken.None);
        var error = process.StandardError.ReadToEndAsync(CancellationToken.None);
        try
        {
            await process.StandardInput.WriteAsync(input);
            process.StandardInput.Close();
        }
        catch (IOException)
        {
            // The command has ended without reading its input.
        }

        await process.WaitForExitAsync(CancellationToken.None);
        cancellationToken.ThrowIfCancellationRequested();
        var result = new CliResult(process.ExitCode, await output, await error);
        if (result.ExitCode is < 0 or > ExitCodeMax && !late.IsCancellationRequested)
        {
            ledger?.Report(new Violation(Violation.Unhealthy, $"clusterlog {string.Join(' ', arguments)}: {result}"));
        }

        return result;
    }
}
