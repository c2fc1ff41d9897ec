using System.CommandLine;
using ClusterLog.Cli.Output;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog dlq purge`. Nobody will work on these records any more, so it asks, and where nobody can answer it wants --yes.</summary>
internal static class DeadLetterPurgeCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var subscription = SubscriptionArgument.Existing(host);
        var yes = Confirmation.Option();
        var command = new CliCommand(
            "purge",
            "Discard a subscription's dead letters",
            new("Ask for confirmation", "clusterlog dlq purge mails"),
            new("In a script", "clusterlog dlq purge mails --yes"))
        {
            subscription, yes,
        };
        command.Details =
            "Purged dead letters are no longer listed or redriven, and their parked keys are released. They stay "
            + "in their topic until retention deletes them.";
        command.SetAction((parse, cancellationToken) => RunAsync(
            new CommandContext(host, parse), parse.GetRequiredValue(subscription), parse.GetValue(yes), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        CommandContext context, string name, bool confirmed, CancellationToken cancellationToken)
    {
        if (!await Confirmation.IsGivenAsync(
            context, confirmed, $"Purging the dead letters of '{name}'", $"Purge the dead letters of '{name}'",
            "Nothing was purged.", cancellationToken))
        {
            return ExitCode.Failed;
        }

        await using var cluster = context.Connect();
        var count = await cluster.PurgeDeadLettersAsync(name, cancellationToken);
        var text = context.Format == OutputFormat.Json
            ? CliJson.Write(new DeadLettersPurgedJson(name, count))
            : $"Purged {HumanFormat.Count(count, "dead letter")} of {name}.\n";
        await context.Console.WriteAsync(text, cancellationToken);
        if (await cluster.CountHeldLettersAsync(name, cancellationToken) is > 0 and var held)
        {
            context.Warn(HeldLetters.Describe(held));
        }

        return ExitCode.Success;
    }
}
