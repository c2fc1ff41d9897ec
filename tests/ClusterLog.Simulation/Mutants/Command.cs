using System.Diagnostics;
using System.Text;

namespace ClusterLog.Simulation.Mutants;

/// <summary>Runs a program to its end and keeps what it printed.</summary>
internal static class Command
{
    /// <summary>Returns the exit code and all output; -1 when the program was ended early.</summary>
    /// <param name="isLast">Whether a line of the output makes the rest of the run needless.</param>
    public static async Task<(int ExitCode, string Output)> RunAsync(
        string folder,
        TimeSpan durationMax,
        string program,
        IReadOnlyList<string> arguments,
        Func<string, bool>? isLast = null)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            WorkingDirectory = folder,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment["DOTNET_NOLOGO"] = "1";
        start.Environment["DOTNET_CLI_TELEMETRY_OPTOUT"] = "1";
        start.Environment["MSBUILDDISABLENODEREUSE"] = "1";

        // A patch is applied to the copy, whatever repository the temporary folder may lie in.
        start.Environment["GIT_CEILING_DIRECTORIES"] = Path.GetDirectoryName(folder);
        using var process = Process.Start(start) ?? throw new InvalidOperationException($"{program} did not start.");
        process.StandardInput.Close();
        using var stop = new CancellationTokenSource(durationMax);
        var output = ReadAsync(process.StandardOutput, isLast, stop);
        var errors = process.StandardError.ReadToEndAsync();
        var isInTime = true;
        try
        {
            await process.WaitForExitAsync(stop.Token);
        }
        catch (OperationCanceledException)
        {
            isInTime = false;
            process.Kill(entireProcessTree: true);
            await process.WaitForExitAsync(CancellationToken.None);
        }

        return (isInTime ? process.ExitCode : -1, await output + await errors);
    }

    private static async Task<string> ReadAsync(
        StreamReader reader, Func<string, bool>? isLast, CancellationTokenSource stop)
    {
        var text = new StringBuilder();
        while (await reader.ReadLineAsync() is { } line)
        {
            text.AppendLine(line);
            if (isLast?.Invoke(line) == true)
            {
                await stop.CancelAsync();
            }
        }

        return text.ToString();
    }
}
