using System.CommandLine;
using ClusterLog.Cli.Output;
using ClusterLog.Client.Administration;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Commands;

/// <summary>
/// `clusterlog subscription delete`. What is done and what is not is forgotten, so it asks, and where nobody can answer it wants
/// --yes.
/// </summary>
internal static class SubscriptionDeleteCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var subscription = SubscriptionArgument.Existing(host);
        var yes = Confirmation.Option();
        var ifExists = Existence.IfExists("subscription");
        var command = new CliCommand(
            "delete",
            "Delete a subscription and its delivery state",
            new("Ask for confirmation", "clusterlog subscription delete mails"),
            new("In a script", "clusterlog subscription delete mails --yes --if-exists"))
        {
            subscription, yes, ifExists,
        };
        command.Details = "The topic, its records and the dead letters are kept.";
        command.Aliases.Add("rm");
        command.SetAction((parse, cancellationToken) => RunAsync(
            new CommandContext(host, parse), parse.GetRequiredValue(subscription), parse.GetValue(yes), parse.GetValue(ifExists), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        CommandContext context, string name, bool confirmed, bool ifExists, CancellationToken cancellationToken)
    {
        if (!await Confirmation.IsGivenAsync(
            context, confirmed, $"Deleting subscription '{name}'",
            $"Delete subscription '{name}' and its delivery state", "Nothing was deleted.", cancellationToken))
        {
            return ExitCode.Failed;
        }

        await using var cluster = context.Connect();
        var notice = await DeletionNotice.ForSubscriptionAsync(
            token => cluster.DescribeSubscriptionAsync(name, token),
            cluster.ListBrokersAsync,
            context.Time,
            cancellationToken);
        var existed = await Existence.TryAsync(
            () => cluster.DeleteSubscriptionAsync(name, cancellationToken), ErrorCode.UnknownSubscription, ifExists);
        var text = context.Format == OutputFormat.Json
            ? CliJson.Write(new SubscriptionDeletedJson(existed ? name : null))
            : existed ? $"Deleted subscription {name}.\n" : $"Subscription {name} does not exist.\n";
        await context.Console.WriteAsync(text, cancellationToken);
        if (existed && notice is not null)
        {
            context.Warn(notice);
        }

        return ExitCode.Success;
    }
}
