using System.CommandLine;
using ClusterLog.Cli.Connection;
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
        var source = new LetterSourceArgument(host, isOptional: true);
        var command = new CliCommand(
            "list",
            "Count dead letters that are neither redriven nor purged",
            new("Print a table", "clusterlog dlq list"),
            new("For an alert", "clusterlog dlq list mails -o json | jq '.subscriptions[0].deadLetters'"))
        {
            source.Name, source.IsGroup,
        };
        command.Details = "Lists subscriptions, and then consumer groups that have a topic GROUP.dead. UNHANDLED "
            + "counts a group's redriven records that no member has handled yet. Records that are parked without "
            + "a dead-letter topic come last.";
        command.Aliases.Add("ls");
        command.SetAction((parse, cancellationToken) => RunAsync(
            new CommandContext(host, parse),
            parse.GetValue(source.Name),
            parse.GetValue(source.IsGroup),
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        CommandContext context, string? name, bool onlyGroups, CancellationToken cancellationToken)
    {
        await using var cluster = context.Connect();
        var subscriptions = onlyGroups ? [] : await cluster.ListDeadLettersAsync(cancellationToken);
        DeadLetterSummary[] found = [.. subscriptions.Where(one => name is null || one.Subscription == name)];
        var allGroups = await cluster.ListGroupDeadLettersAsync(cancellationToken);
        GroupDeadLetterSummary[] groups = [.. allGroups.Where(group => name is null || group.Group == name)];
        var parked = onlyGroups ? [] : await FindParkedAsync(cluster, name, cancellationToken);
        if (name is not null && found.Length == 0 && groups.Length == 0 && parked.Count == 0)
        {
            throw new ClusterLogException(
                ErrorCode.UnknownSubscription, $"There is no subscription or group '{name}' that has dead letters.");
        }

        var text = context.Format == OutputFormat.Json
            ? CliJson.Write(DeadLetterListJson.From(found, groups, parked))
            : DeadLetterText.List(found, groups, parked, context.Console.Palette);
        await context.Console.WriteAsync(text, cancellationToken);
        return ExitCode.Success;
    }

    /// <summary>Records that would be dead letters if their subscription had a topic for them.</summary>
    private static async Task<List<ParkedLettersJson>> FindParkedAsync(
        ICluster cluster, string? name, CancellationToken cancellationToken)
    {
        List<ParkedLettersJson> parked = [];
        foreach (var subscription in await cluster.ListSubscriptionsAsync(cancellationToken))
        {
            if (subscription.DeadLetterProblem is { } problem && (name is null || subscription.Name == name))
            {
                var records = subscription.Partitions.Sum(static partition => partition.Dead);
                parked.Add(new(subscription.Name, records, problem));
            }
        }

        return parked;
    }
}
