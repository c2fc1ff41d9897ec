using System.CommandLine;
using ClusterLog.Cli.Output;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog group delete`. Where the group was is lost, so it asks, and where nobody can answer it wants --yes.</summary>
internal static class GroupDeleteCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var (group, anyName) = GroupArgument.Create(host);
        var yes = Confirmation.Option();
        var ifExists = Existence.IfExists("group");
        var command = new CliCommand(
            "delete",
            "Delete a group and its offsets",
            new("Ask for confirmation", "clusterlog group delete billing"),
            new("In a script", "clusterlog group delete billing --yes --if-exists"))
        {
            group, yes, ifExists, anyName,
        };
        command.Details =
            "Fails while the group has members. Topics and their records are kept. An unused group expires after 7 days by default.";
        command.Aliases.Add("rm");
        command.SetAction((parse, cancellationToken) => RunAsync(
            new CommandContext(host, parse), parse.GetRequiredValue(group), parse.GetValue(yes), parse.GetValue(ifExists), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        CommandContext context, string name, bool confirmed, bool ifExists, CancellationToken cancellationToken)
    {
        if (!await Confirmation.IsGivenAsync(
            context, confirmed, $"Deleting group '{name}'", $"Delete group '{name}' and its offsets", "Nothing was deleted.", cancellationToken))
        {
            return ExitCode.Failed;
        }

        await using var cluster = context.Connect();
        var existed = await Existence.TryAsync(
            () => cluster.DeleteGroupAsync(name, cancellationToken), ErrorCode.UnknownGroup, ifExists);
        var text = context.Format == OutputFormat.Json
            ? CliJson.Write(new ConsumerGroupDeletedJson(existed ? name : null))
            : existed ? $"Deleted group {name}.\n" : $"Group {name} does not exist.\n";
        await context.Console.WriteAsync(text, cancellationToken);
        return ExitCode.Success;
    }
}
