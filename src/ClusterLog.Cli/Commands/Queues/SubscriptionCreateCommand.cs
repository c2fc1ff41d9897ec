using System.CommandLine;
using ClusterLog.Cli.Output;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog subscription create`.</summary>
internal static class SubscriptionCreateCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var subscription = SubscriptionArgument.New();
        var topic = TopicArgument.PatternOption(host);
        var from = PositionOption.Create(host, "--from", "Where to start, as in `consume --from`. Default: earliest");
        var config = SubscriptionConfigOption.New();
        var ifNotExists = Existence.IfNotExists("subscription");
        var command = new CliCommand(
            "create",
            "Create a subscription to a topic, or to all topics that match a pattern",
            new("Existing and new records", "clusterlog subscription create mails --topic orders"),
            new("All matching topics, including future ones", "clusterlog subscription create audit --topic 'orders.*'"),
            new("New records only, with a long lease", "clusterlog subscription create mails --topic orders --from latest --config lease=10m"))
        {
            subscription, topic, from, config, ifNotExists,
        };
        command.Details = SubscriptionConfigOption.Settings
            + ". The dead-letter topic (default: NAME.dead) is created if it does not exist.";
        command.SetAction((parse, cancellationToken) =>
        {
            var context = new CommandContext(host, parse);
            var virtualHost = VirtualHostOption.Of(parse.CommandResult);
            var options = new SubscriptionOptions
            {
                From = parse.GetValue(from) ?? StartPosition.Earliest,
                Settings = context.Names.Translator.ResolveIfKnown(parse.GetValue(config) ?? [], virtualHost),
            };
            var (name, source) = (parse.GetRequiredValue(subscription), parse.GetRequiredValue(topic));
            return RunAsync(context, name, source, options, parse.GetValue(ifNotExists), cancellationToken);
        });
        return command;
    }

    private static async Task<int> RunAsync(
        CommandContext context, string name, string topic, SubscriptionOptions options, bool ifNotExists, CancellationToken cancellationToken)
    {
        await using var cluster = context.Connect();
        var isNew = await Existence.TryAsync(
            () => cluster.CreateSubscriptionAsync(name, topic, options, cancellationToken), ErrorCode.SubscriptionAlreadyExists, ifNotExists);
        var created = await cluster.DescribeSubscriptionAsync(name, cancellationToken);
        if (!isNew && created.Topic != topic)
        {
            context.Warn($"The existing subscription {name} reads {created.Topic}, not {topic}.");
        }

        var label = $"{name} to {SubscriptionText.Topics(created)}";
        var text = context.Format == OutputFormat.Json
            ? CliJson.Write(SubscriptionJson.From(created))
            : (isNew ? $"Created subscription {label}" : $"Subscription {label} already exists and was not changed")
                + $": {TopicText.Settings(created.Settings)}\n";
        await context.Console.WriteAsync(text, cancellationToken);
        return ExitCode.Success;
    }
}
