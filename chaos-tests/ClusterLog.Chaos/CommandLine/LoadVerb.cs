using System.CommandLine;
using ClusterLog.Chaos.Runs;
using ClusterLog.Chaos.Workloads;
using ClusterLog.Client;

namespace ClusterLog.Chaos.CommandLine;

/// <summary><c>load</c>: the clients of a run against a cluster that is there, whoever breaks it meanwhile.</summary>
internal static class LoadVerb
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    public static Command Create()
    {
        var bootstrap = new Option<string>("--bootstrap") { Description = "Brokers to begin with, HOST:PORT[,...]", Required = true };
        var seconds = Number("--seconds", "How long the load lasts", 60, 86_400);
        var rate = Number("--rate", "Records a second", 1_000, 100_000);
        var partitions = Number("--partitions", "Partitions that their topic grows to", 12, 1_000);
        var seed = new Option<ulong>("--seed") { Description = "What the clients' choices come from", DefaultValueFactory = static _ => 1 };
        var report = new Option<DirectoryInfo>("--report") { Description = "The folder for history, summary and report", Required = true };
        var command = new Command("load", "Runs the clients against a running cluster, then judges what they saw; exit code 1 if a promise was broken.")
        {
            bootstrap, seconds, rate, partitions, seed, report,
        };
        command.SetAction((parsed, cancellationToken) =>
        {
            var settings = new LoadSettings(
                parsed.GetRequiredValue(bootstrap).Split(','),
                parsed.GetValue(seed),
                parsed.GetValue(rate),
                parsed.GetValue(partitions));
            var folder = new RunFolder(parsed.GetRequiredValue(report).FullName);
            return RunAsync(settings, TimeSpan.FromSeconds(parsed.GetValue(seconds)), folder, cancellationToken);
        });
        return command;
    }

    private static async Task<int> RunAsync(
        LoadSettings settings, TimeSpan duration, RunFolder folder, CancellationToken cancellationToken)
    {
        var time = TimeProvider.System;
        try
        {
            await using var load = await Load.StartAsync(settings, folder, new RunClock(time), cancellationToken);
            await Task.Delay(duration, time, cancellationToken);
            await load.FinishAsync(Patience, cancellationToken);
        }
        catch (ClusterLogException error)
        {
            await Console.Error.WriteLineAsync($"error: The load could not begin: {error.Message}");
            return 2;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            await Console.Error.WriteLineAsync($"Broken off. `judge {folder.Path}` judges what there is.");
            return 2;
        }

        return JudgeVerb.Run(folder, Console.Out);
    }

    private static Option<int> Number(string name, string description, int value, int max)
    {
        var option = new Option<int>(name) { Description = $"{description}, 1 to {max}", DefaultValueFactory = _ => value };
        option.Validators.Add(result =>
        {
            if (result.Tokens.Count == 1 && !(int.TryParse(result.Tokens[0].Value, out var given) && given >= 1 && given <= max))
            {
                result.AddError($"{name}: expected 1 to {max}, found {result.Tokens[0].Value}");
            }
        });
        return option;
    }
}
