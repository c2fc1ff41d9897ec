using System.CommandLine;
using ClusterLog.Cli.Output;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog dlq list`.</summary>
internal static class DeadLetterListCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var subscription = SubscriptionArgument.Existing(host);
        subscription.Arity = ArgumentArity.ZeroOrOne;
        var command = new CliCommand(
            "list",
            "Count dead letters that are neither redriven nor purged",
            new("Print a table", "clusterlog dlq list"),
            new("For an alert", "clusterlog dlq list mails -o json | jq '.subscriptions[0].deadLetters'"))
        {
            subscription,
        };
        command.Aliases.Add("ls");
        command.SetAction((parse, cancellationToken) =>
            RunAsync(new CommandContext(host, parse), parse.GetValue(subscription), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(CommandContext context, string? name, CancellationToken cancellationToken)
    {
        await using var cluster = context.Connect();
        DeadLetterSummary[] found =
        [
            .. (await cluster.ListDeadLettersAsync(cancellationToken)).Where(one => name is null || one.Subscription == name),
        ];
        if (name is not null && found.Length == 0)
        {
            throw new ClusterLogException(
                ErrorCode.UnknownSubscription, $"There is no subscription '{name}' that has dead letters.");
        }

        var text = context.Format == OutputFormat.Json
            ? CliJson.Write(DeadLetterListJson.From(found))
            : DeadLetterText.List(found, context.Console.Palette);
        await context.Console.WriteAsync(text, cancellationToken);
        return ExitCode.Success;
    }
}
