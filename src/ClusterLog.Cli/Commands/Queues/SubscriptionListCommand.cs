using System.CommandLine;
using ClusterLog.Cli.Output;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog subscription list`.</summary>
internal static class SubscriptionListCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var command = new CliCommand(
            "list",
            "List subscriptions and their backlogs",
            new("Print a table", "clusterlog subscription list"),
            new(
                "List subscriptions with dead letters",
                "clusterlog subscription list -o json | jq -r '.subscriptions[] | select(.deadLetters > 0).name'"));
        command.Aliases.Add("ls");
        command.SetAction((parse, cancellationToken) => RunAsync(new CommandContext(host, parse), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var cluster = context.Connect();
        var subscriptions = await cluster.ListSubscriptionsAsync(cancellationToken);
        var text = context.Format == OutputFormat.Json
            ? CliJson.Write(new SubscriptionListJson([.. subscriptions.Select(SubscriptionJson.From)]))
            : SubscriptionText.List(subscriptions, context.Console.Palette);
        await context.Console.WriteAsync(text, cancellationToken);
        context.WarnUnanswered(subscriptions.SelectMany(static one => one.Unanswered));
        return ExitCode.Success;
    }
}
