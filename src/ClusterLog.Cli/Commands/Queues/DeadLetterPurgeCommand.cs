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
        var source = new LetterSourceArgument(host);
        var yes = Confirmation.Option();
        var command = new CliCommand(
            "purge",
            "Discard the dead letters of a subscription or group",
            new("Ask for confirmation", "clusterlog dlq purge mails"),
            new("In a script", "clusterlog dlq purge mails --yes"))
        {
            source.Name, source.IsGroup, yes,
        };
        command.Details =
            "Purged dead letters are no longer listed or redriven, and their parked keys are released. They stay "
            + "in a plain topic until retention deletes them, but are removed from a dead-letter queue.";
        command.SetAction((parse, cancellationToken) =>
            RunAsync(new CommandContext(host, parse), source, parse, parse.GetValue(yes), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        CommandContext context,
        LetterSourceArgument source,
        ParseResult parse,
        bool confirmed,
        CancellationToken cancellationToken)
    {
        var given = parse.GetRequiredValue(source.Name);
        var whose = parse.GetValue(source.IsGroup) ? $"group '{given}'" : $"'{given}'";
        if (!await Confirmation.IsGivenAsync(
            context, confirmed, $"Purging the dead letters of {whose}", $"Purge the dead letters of {whose}",
            "Nothing was purged.", cancellationToken))
        {
            return ExitCode.Failed;
        }

        await using var cluster = context.Connect();
        var name = await source.ResolveAsync(parse, cluster, cancellationToken);
        var count = await cluster.PurgeDeadLettersAsync(name, cancellationToken);
        var text = context.Format == OutputFormat.Json
            ? CliJson.Write(new DeadLettersPurgedJson(name, count))
            : $"Purged {HumanFormat.Count(count, "dead letter")} of {DeadLetterText.Source(name)}.\n";
        await context.Console.WriteAsync(text, cancellationToken);
        if (await cluster.CountHeldLettersAsync(name, cancellationToken) is > 0 and var held)
        {
            context.Warn(HeldLetters.Describe(held));
        }

        return ExitCode.Success;
    }
}
