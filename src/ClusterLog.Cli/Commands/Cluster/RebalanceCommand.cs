using System.CommandLine;
using ClusterLog.Cli.Output;
using ClusterLog.Client;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog rebalance`.</summary>
internal static class RebalanceCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var execute = new Option<bool>("--execute") { Description = "Start the moves" };
        var dryRun = new Option<bool>("--dry-run") { Description = "Only show the plan. This is the default" };
        var command = new CliCommand(
            "rebalance",
            "Spread replicas evenly over racks and brokers",
            new("Show the plan", "clusterlog rebalance --dry-run"),
            new("Execute it", "clusterlog rebalance --execute"))
        {
            execute, dryRun,
        };
        command.Details =
            "Spreads each partition over as many racks as possible, then evens out the brokers' replica counts to "
            + "within one, as far as their disks have room. The cluster moves a few partitions at a time in the "
            + "background. `partition moves` shows progress.";
        command.Validators.Add(result =>
        {
            if (result.GetValue(execute) && result.GetValue(dryRun))
            {
                result.AddError("--execute cannot be combined with --dry-run.");
            }
        });
        command.SetAction((parse, cancellationToken) =>
            RunAsync(new CommandContext(host, parse), parse.GetValue(execute), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(CommandContext context, bool execute, CancellationToken cancellationToken)
    {
        await using var cluster = context.Connect();
        var moves = await cluster.RebalanceAsync(execute, cancellationToken);
        var brokers = await cluster.ListBrokersAsync(cancellationToken);
        var skipped = Admin.SkippedByRebalance(brokers);

        // Full disks and racks can keep the brokers uneven.
        int[] counts = [.. brokers.Where(static broker => !broker.IsDraining).Select(static broker => broker.Replicas)];
        var isLevel = counts.Length == 0 || counts.Max() - counts.Min() <= 1;
        var balanced = isLevel && skipped.Length == 0 && !brokers.Any(BlockedDrains.IsUnfinished)
            ? "The cluster is balanced; no moves are needed."
            : "No moves are planned.";
        var text = context.Format == OutputFormat.Json
            ? CliJson.Write(MovesJson.From(moves))
            : MovesText.Write(moves, context.Console.Palette, balanced);
        await context.Console.WriteAsync(text, cancellationToken);
        if (context.Format != OutputFormat.Json && moves.Count > 0)
        {
            var outcome = execute
                ? "The moves are submitted. `clusterlog partition moves` shows their progress.\n"
                : "Nothing was moved. Add --execute to carry out this plan.\n";
            await context.Console.WriteAsync(outcome, cancellationToken);
        }

        await BlockedDrains.WarnAsync(context, cluster, brokers, cancellationToken);
        if (skipped.Length == 0)
        {
            return ExitCode.Success;
        }

        var report = new ErrorReport(
            "Incomplete",
            $"The plan leaves out unreachable brokers: {string.Join(", ", skipped)}.",
            "Rebalance again when they are back.");
        await context.Console.Error.WriteLineAsync(ErrorText.Line(report, context.Console.ErrorPalette));
        return ExitCode.Failed;
    }
}
