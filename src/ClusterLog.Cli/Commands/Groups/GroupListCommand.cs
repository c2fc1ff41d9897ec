using System.CommandLine;
using ClusterLog.Cli.Output;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog group list`.</summary>
internal static class GroupListCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var command = new CliCommand(
            "list",
            "List all consumer groups with their lag",
            new("Print a table", "clusterlog group list"),
            new(
                "List groups without members",
                "clusterlog group list -o json | jq -r '.groups[] | select(.members == 0).name'"));
        command.Details = "LAG counts unprocessed records in the partitions that have a committed offset. '-' means no "
            + "committed offset, and '?' means unavailable.";
        command.Aliases.Add("ls");
        command.SetAction((parse, cancellationToken) => RunAsync(new CommandContext(host, parse), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var cluster = context.Connect();
        var listed = await cluster.ListGroupsAsync(cancellationToken);
        var groups = await cluster.MeasureGroupsAsync(listed, cancellationToken);
        var text = context.Format == OutputFormat.Json
            ? CliJson.Write(ConsumerGroupListJson.From(groups))
            : ConsumerGroupText.List(groups, context.Console.Palette);
        await context.Console.WriteAsync(text, cancellationToken);
        if (groups.Count(static group => group.IsLagUnknown) is > 0 and var unknown)
        {
            context.Warn($"The lag of {HumanFormat.Count(unknown, "group")} is unknown: a leader did not answer.");
        }

        return ExitCode.Success;
    }
}
