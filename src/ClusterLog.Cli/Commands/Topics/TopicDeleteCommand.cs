using System.CommandLine;
using ClusterLog.Cli.Output;
using ClusterLog.Client.Administration;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Cli.Commands;

/// <summary>
/// `clusterlog topic delete`. It cannot be undone, so it asks, and where nobody can answer it wants --yes.
/// </summary>
internal static class TopicDeleteCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var topic = TopicArgument.Existing(host);
        var yes = Confirmation.Option();
        var ifExists = Existence.IfExists("topic");
        var keeps = new Option<bool>("--keep-subscriptions")
        {
            Description = "Let its subscriptions finish the records that it has now",
        };
        var command = new CliCommand(
            "delete",
            "Delete a topic and all of its records",
            new("Ask for confirmation", "clusterlog topic delete orders"),
            new("In a script", "clusterlog topic delete orders --yes --if-exists"))
        {
            topic, yes, ifExists, keeps,
        };
        command.Aliases.Add("rm");
        command.SetAction((parse, cancellationToken) => RunAsync(
            new CommandContext(host, parse), parse.GetRequiredValue(topic), parse.GetValue(yes),
            parse.GetValue(ifExists), parse.GetValue(keeps), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        CommandContext context,
        string name,
        bool confirmed,
        bool ifExists,
        bool keepsSubscriptions,
        CancellationToken cancellationToken)
    {
        var question = $"Delete topic '{name}'" + (keepsSubscriptions ? "" : " and all of its records");
        if (!await Confirmation.IsGivenAsync(
            context, confirmed, $"Deleting topic '{name}'", question, "Nothing was deleted.", cancellationToken))
        {
            return ExitCode.Failed;
        }

        await using var cluster = context.Connect();
        var notice = keepsSubscriptions
            ? null
            : await DeletionNotice.ForTopicAsync(name, cluster.ListSubscriptionsAsync, context.Time, cancellationToken);
        var existed = await Existence.TryAsync(
            () => keepsSubscriptions
                ? RetireAsync(context, name, cancellationToken)
                : cluster.DeleteTopicAsync(name, cancellationToken),
            ErrorCode.UnknownTopic,
            ifExists);
        var text = context.Format == OutputFormat.Json
            ? CliJson.Write(new TopicDeletedJson(existed ? name : null))
            : existed ? $"Deleted topic {name}.\n" : $"Topic {name} does not exist.\n";
        await context.Console.WriteAsync(text, cancellationToken);
        if (existed && notice is not null)
        {
            context.Warn(notice);
        }

        var subscriptions = existed
            ? await context.TryLookUpAsync(cluster.ListSubscriptionsAsync, cancellationToken)
            : [];
        // A new topic of a buffer's name would not forward the letters to their exchange.
        var recreation = DeadLetterRoute.QueueOf(name) is null ? "create the topic again or " : "";
        foreach (var subscription in subscriptions.Where(one => one.DeadLetterTopic == name))
        {
            context.Warn(
                $"Subscription '{subscription.Name}' sends its dead letters to '{name}'. They wait until you "
                + $"{recreation}change {SubscriptionSetting.DeadLetterTopic}.");
        }

        return ExitCode.Success;
    }

    private static async Task RetireAsync(CommandContext context, string name, CancellationToken cancellationToken)
    {
        await using var client = context.CreateClient();
        await client.Admin.RetireTopicAsync(name, cancellationToken);
    }
}
