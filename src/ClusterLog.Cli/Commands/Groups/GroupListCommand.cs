using System.CommandLine;
using ClusterLog.Cli.Output;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog group list`.</summary>
internal static class GroupListCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var command = new CliCommand(
            "list",
            "List all consumer groups",
            new("Print a table", "clusterlog group list"),
            new(
                "List groups without members",
                "clusterlog group list -o json | jq -r '.groups[] | select(.members == 0).name'"));
        command.Aliases.Add("ls");
        command.SetAction((parse, cancellationToken) => RunAsync(new CommandContext(host, parse), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var cluster = context.Connect();
        var groups = await cluster.ListGroupsAsync(cancellationToken);
        var text = context.Format == OutputFormat.Json
            ? CliJson.Write(ConsumerGroupListJson.From(groups))
            : ConsumerGroupText.List(groups, context.Console.Palette);
        await context.Console.WriteAsync(text, cancellationToken);
        return ExitCode.Success;
    }
}
