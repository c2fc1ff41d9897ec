using System.CommandLine;
using ClusterLog.Cli.Output;
using ClusterLog.Client;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog subscription seek`.</summary>
internal static class SubscriptionSeekCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var subscription = SubscriptionArgument.Existing(host);
        var to = PositionOption.Create(
            host, "--to", "earliest, latest, an offset, a time (2026-01-31T12:00:00Z) or a time before now (-1h)");
        to.Required = true;
        var skip = new Option<bool>("--skip-earlier")
        {
            Description = "Mark all earlier records as done, whatever their state",
        };
        var topic = TopicArgument.Option(host, isRequired: false);
        topic.Description = "Only this topic of a pattern subscription";
        var partition = Options.Integer("--partition", "Only this partition of the topic", 0);
        var command = new CliCommand(
            "seek",
            "Replay or skip a subscription's records",
            new("Replay the last hour", "clusterlog subscription seek mails --to -1h"),
            new("Skip all existing records", "clusterlog subscription seek mails --to latest --skip-earlier"))
        {
            subscription, to, skip, topic, partition,
        };
        command.Details =
            "Every record from the position on is delivered again, including acknowledged, leased and "
            + "dead-lettered ones. Earlier records keep their state unless --skip-earlier is given. Workers can keep "
            + "running.";
        command.Validators.Add(result =>
        {
            if (PositionOption.Peek(result, to) == StartPosition.Latest && !result.GetValue(skip))
            {
                result.AddError("--to latest needs --skip-earlier: there is nothing to replay after the last record.");
            }
        });
        command.SetAction((parse, cancellationToken) => RunAsync(
            new CommandContext(host, parse),
            parse.GetRequiredValue(subscription),
            parse.GetRequiredValue(to)!.Value,
            new SeekOptions { SkipEarlier = parse.GetValue(skip), Topic = parse.GetValue(topic), Partition = parse.GetValue(partition) },
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        CommandContext context, string name, StartPosition to, SeekOptions options, CancellationToken cancellationToken)
    {
        await using var cluster = context.Connect();
        var places = await cluster.SeekSubscriptionAsync(name, to, options, cancellationToken);
        var text = context.Format == OutputFormat.Json
            ? CliJson.Write(SubscriptionSoughtJson.From(name, places))
            : SubscriptionText.Sought(name, places, context.Console.Palette);
        await context.Console.WriteAsync(text, cancellationToken);
        return ExitCode.Success;
    }
}
