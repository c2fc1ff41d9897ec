using System.CommandLine;
using ClusterLog.Cli.Output;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Commands;

/// <summary>
/// `clusterlog broker remove`. The broker cannot come back with what it has, so it asks, and where nobody can answer it
/// wants --yes.
/// </summary>
internal static class BrokerRemoveCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var id = BrokerCommand.Id();
        var yes = Confirmation.Option();
        var ifExists = Existence.IfExists("broker");
        var command = new CliCommand(
            "remove",
            "Remove an empty broker from the cluster",
            new("Ask for confirmation", "clusterlog broker remove 3"),
            new("In a script", "clusterlog broker remove 3 --yes --if-exists"))
        {
            id, yes, ifExists,
        };
        command.Details = "Fails while the broker holds replicas: drain it first. It can rejoin only "
            + "with an empty data directory.";
        command.Aliases.Add("rm");
        command.SetAction((parse, cancellationToken) => RunAsync(
            new CommandContext(host, parse), parse.GetRequiredValue(id), parse.GetValue(yes), parse.GetValue(ifExists), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        CommandContext context, int id, bool confirmed, bool ifExists, CancellationToken cancellationToken)
    {
        if (!await Confirmation.IsGivenAsync(
            context, confirmed, $"Removing broker {id}", $"Remove broker {id} from the cluster", "Nothing was removed.", cancellationToken))
        {
            return ExitCode.Failed;
        }

        await using var cluster = context.Connect();
        var existed = await Existence.TryAsync(
            () => cluster.RemoveBrokerAsync(id, cancellationToken), ErrorCode.UnknownBroker, ifExists);
        var text = context.Format == OutputFormat.Json
            ? CliJson.Write(new BrokerRemovedJson(existed ? id : null))
            : existed ? $"Removed broker {id}.\n" : $"Broker {id} does not exist.\n";
        await context.Console.WriteAsync(text, cancellationToken);
        return ExitCode.Success;
    }
}
