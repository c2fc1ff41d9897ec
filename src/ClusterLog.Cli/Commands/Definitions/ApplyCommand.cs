using System.CommandLine;
using ClusterLog.Cli.Output;
using ClusterLog.Client;
using ClusterLog.Client.Provisioning;
using ClusterLog.Client.Provisioning.Planning;
using ClusterLog.Client.Provisioning.Syntax;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary><c>clusterlog apply</c>.</summary>
internal sealed class ApplyCommand
{
    private const string StandardInput = "-";

    private readonly Option<string[]> _files = new("--file", "-f")
    {
        Description = "A YAML or JSON file, a directory of them, or - for standard input. Repeatable",
        HelpName = "FILE",
        Required = true,
        AllowMultipleArgumentsPerToken = true,
    };

    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Show the changes without making them" };

    private readonly Option<bool> _check = new("--check")
    {
        Description = "Like --dry-run, but exit with 3 if there are changes",
    };

    private readonly Option<bool> _prune = new("--prune")
    {
        Description = "Delete what the files do not declare, in the sections that they have",
    };

    private readonly Option<string> _prefix = new("--prefix")
    {
        Description = "With --prune, delete only names that start with this",
        HelpName = "TEXT",
    };

    private readonly Option<bool> _yes = Confirmation.Option();

    public static Command Create(CliHost host)
    {
        var apply = new ApplyCommand();
        var command = new CliCommand(
            "apply",
            "Create and update what a file declares",
            new("Show what would change", "clusterlog apply -f cluster.yaml --dry-run"),
            new("Make the changes", "clusterlog apply -f cluster.yaml"),
            new("Also delete what the file lacks", "clusterlog apply -f cluster.yaml --prune --yes"))
        {
            apply._files, apply._dryRun, apply._check, apply._prune, apply._prefix, apply._yes,
        };
        command.Details = "A file declares topics, queues, routes, roles, ACLs and quotas; `clusterlog export` writes "
            + "one. All files are checked before the first change, and nothing is deleted without --prune.";
        command.SetAction((parse, token) => apply.RunAsync(new CommandContext(host, parse), parse, token));
        return command;
    }

    private async Task<int> RunAsync(CommandContext context, ParseResult parse, CancellationToken cancellationToken)
    {
        var (isPruning, prefix) = (parse.GetValue(_prune), parse.GetValue(_prefix));
        if (prefix is not null && !isPruning)
        {
            throw new UsageException("--prefix limits what --prune deletes, so it needs --prune.");
        }

        var options = new ApplyOptions
        {
            DryRun = parse.GetValue(_dryRun) || parse.GetValue(_check),
            PrunePrefix = isPruning ? prefix ?? string.Empty : null,
        };
        var definition = await ReadAsync(context, parse.GetRequiredValue(_files), cancellationToken);
        await using var client = context.CreateClient();
        var applier = new Applier(client.Admin, definition.Declarations, options);
        var report = new ChangeReport(context.Console, context.Format == OutputFormat.Json);
        try
        {
            var plan = await applier.PlanAsync(cancellationToken);
            plan.Diagnostics.Warnings.ToList().ForEach(context.Warn);
            if (options.DryRun)
            {
                await report.WriteAsync(plan.Changes, isDryRun: true, cancellationToken);
                return parse.GetValue(_check) && plan.Steps.Count > 0 ? ExitCode.Drift : ExitCode.Success;
            }

            if (!await ConfirmAsync(context, plan, parse.GetValue(_yes), cancellationToken))
            {
                return ExitCode.Failed;
            }

            await applier.RunAsync(plan, cancellationToken);
        }
        catch (DefinitionException error) when (applier.Applied.Count == 0)
        {
            await report.WriteErrorsAsync(error.Errors);
            return ExitCode.Failed;
        }
        catch (Exception error) when (error is ClusterLogException or OperationCanceledException
            && applier.Applied.Count > 0)
        {
            await report.WriteAsync(applier.Applied, isDryRun: false, CancellationToken.None);
            context.Warn("not every change was made; the same command continues with the rest");
            throw;
        }

        await report.WriteAsync(applier.Applied, isDryRun: false, cancellationToken);
        return ExitCode.Success;
    }

    private static async Task<ClusterDefinition> ReadAsync(
        CommandContext context, string[] files, CancellationToken cancellationToken)
    {
        var definition = new ClusterDefinition();
        foreach (var file in files.Distinct())
        {
            if (file != StandardInput)
            {
                definition.File(HomePath.Expand(file));
                continue;
            }

            // One byte more than the limit is enough to report it.
            var buffer = GC.AllocateUninitializedArray<byte>(FileLimits.FileBytesMax + 1);
            var count = await context.Console.Input.ReadAtLeastAsync(buffer, buffer.Length, false, cancellationToken)
                .AsTask().WaitAsync(cancellationToken);
            definition.Add(buffer[..count], "<stdin>");
        }

        return definition;
    }

    private static async Task<bool> ConfirmAsync(
        CommandContext context, Plan plan, bool isConfirmed, CancellationToken cancellationToken)
    {
        var deletions = plan.Changes.Where(static change => change.Action == ChangeAction.Delete).ToList();
        if (deletions.Count == 0 || isConfirmed)
        {
            return true;
        }

        await context.Console.Error.WriteAsync(ChangeReport.Lines(deletions, context.Console.ErrorPalette));
        var what = HumanFormat.Count(deletions.Count, "resource");
        return await Confirmation.IsGivenAsync(
            context,
            confirmed: false,
            $"Deleting {what}",
            $"Delete {what}, with any records in them",
            "Nothing was changed.",
            cancellationToken);
    }
}
