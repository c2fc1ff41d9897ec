using System.CommandLine;
using ClusterLog.Cli.Output;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog subscription describe`.</summary>
internal static class SubscriptionDescribeCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var subscription = SubscriptionArgument.Existing(host);
        var command = new CliCommand(
            "describe",
            "Show a subscription's settings and backlog per partition",
            new("Print a table", "clusterlog subscription describe mails"),
            new(
                "Print the depth",
                "clusterlog subscription describe mails -o json | jq '.ready + .delayed + .inFlight + .retrying'"))
        {
            subscription,
        };
        command.SetAction((parse, cancellationToken) =>
            RunAsync(new CommandContext(host, parse), parse.GetRequiredValue(subscription), cancellationToken));
        return command;
    }

    public static string DescribeMirror(string link) =>
        $"Its topic is a mirror of link '{link}', so it delivers nothing until the promotion.";

    private static async Task<int> RunAsync(CommandContext context, string name, CancellationToken cancellationToken)
    {
        await using var cluster = context.Connect();
        var subscription = await cluster.DescribeSubscriptionAsync(name, cancellationToken);
        var text = context.Format == OutputFormat.Json
            ? CliJson.Write(SubscriptionJson.From(subscription))
            : SubscriptionText.Describe(subscription, context.Console.Palette);
        await context.Console.WriteAsync(text, cancellationToken);
        var topics = await context.TryLookUpAsync(cluster.ListTopicsAsync, cancellationToken);
        if (topics.FirstOrDefault(topic => topic.Name == subscription.Topic) is { MirrorLink: { } link })
        {
            context.Warn(DescribeMirror(link));
        }

        foreach (var buffer in subscription.LetterPlaces.Where(static place => place.IsBuffer))
        {
            var partitions = await context.TryLookUpAsync(
                async token => (await cluster.DescribeSubscriptionAsync(buffer.Topic, token)).Partitions,
                cancellationToken);
            if (partitions.Sum(static partition => partition.Ready) is > 0 and var waiting)
            {
                context.Warn(
                    $"The queue '{buffer.Topic}' holds {HumanFormat.Count(waiting, "dead letter")} not yet forwarded. "
                    + "If that lasts, the brokers' logs say why.");
            }
        }

        context.WarnUnanswered(subscription.Unanswered);
        return ExitCode.Success;
    }
}
