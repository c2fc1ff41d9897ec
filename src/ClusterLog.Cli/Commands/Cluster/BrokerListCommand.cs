using System.CommandLine;
using ClusterLog.Cli.Output;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog broker list`.</summary>
internal static class BrokerListCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var command = new CliCommand(
            "list",
            "List brokers with their racks, replica counts and feature levels",
            new("Print a table", "clusterlog broker list"),
            new(
                "Show what remains on draining brokers",
                "clusterlog broker list --output json | jq '.brokers[] | select(.isDraining)'"));
        command.Aliases.Add("ls");
        command.SetAction((parse, cancellationToken) => RunAsync(new CommandContext(host, parse), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var cluster = context.Connect();
        var brokers = await cluster.ListBrokersAsync(cancellationToken);
        var text = context.Format == OutputFormat.Json
            ? CliJson.Write(BrokerListJson.From(brokers))
            : BrokerText.List(brokers, context.Console.Palette);
        await context.Console.WriteAsync(text, cancellationToken);
        return ExitCode.Success;
    }
}
