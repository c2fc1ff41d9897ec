using System.CommandLine;
using ClusterLog.Cli.Output;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog subscription alter`.</summary>
internal static class SubscriptionAlterCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var subscription = SubscriptionArgument.Existing(host);
        var config = SubscriptionConfigOption.ForExistingTopic(host);
        config.Required = true;
        var command = new CliCommand(
            "alter",
            "Change a subscription's settings",
            new("Lengthen the lease", "clusterlog subscription alter mails --config lease=10m"),
            new("Restore the default", "clusterlog subscription alter mails --config lease=default"))
        {
            subscription, config,
        };
        command.Details = "Only the named settings change. " + SubscriptionConfigOption.Settings
            + ". The value 'default' resets a setting. "
            + "dead.letter.topic can be changed to an existing topic, except on a subscription to a pattern.";
        command.SetAction((parse, cancellationToken) => RunAsync(
            new CommandContext(host, parse),
            parse.GetRequiredValue(subscription),
            parse.GetRequiredValue(config)!,
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        CommandContext context, string name, Dictionary<string, string> config, CancellationToken cancellationToken)
    {
        await using var cluster = context.Connect();
        var settings = await cluster.AlterSubscriptionAsync(name, config, cancellationToken);
        var text = context.Format == OutputFormat.Json
            ? CliJson.Write(new SubscriptionAlteredJson(name, new Dictionary<string, string>(settings)))
            : $"Altered subscription {name}: {TopicText.Settings(settings)}\n";
        await context.Console.WriteAsync(text, cancellationToken);
        return ExitCode.Success;
    }
}
