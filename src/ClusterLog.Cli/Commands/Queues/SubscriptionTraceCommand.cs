using System.CommandLine;
using ClusterLog.Cli.Output;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog subscription trace`.</summary>
internal static class SubscriptionTraceCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var subscription = SubscriptionArgument.Existing(host);
        var partition = NumberArgument.Create("PARTITION", "Partition number");
        var topic = TopicArgument.Option(host, isRequired: false);
        var offset = NumberArgument.Create("OFFSET", "Record offset, as shown by `peek`");
        var command = new CliCommand(
            "trace",
            "Show the delivery history of one record",
            new("Show every delivery and failure", "clusterlog subscription trace mails 0 4711"),
            new(
                "Show which workers received it",
                "clusterlog subscription trace mails 0 4711 -o json | jq -r '.events[] | select(.event == \"leased\").worker'"))
        {
            subscription, partition, offset, topic,
        };
        command.Details =
            "Scans the partition's log from the record on, which can be slow. Fails with OffsetOutOfRange if "
            + "retention has deleted the record. A pattern subscription requires --topic.";
        command.SetAction((parse, cancellationToken) => RunAsync(
            new CommandContext(host, parse),
            parse.GetRequiredValue(subscription),
            new TracedRecord(
                parse.GetValue(topic),
                (int)Math.Min(parse.GetRequiredValue(partition), int.MaxValue),
                new Offset(parse.GetRequiredValue(offset))),
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        CommandContext context, string name, TracedRecord record, CancellationToken cancellationToken)
    {
        await using var cluster = context.Connect();
        var events = await cluster.TraceRecordAsync(name, record.Topic, record.Partition, record.Offset, cancellationToken);
        var text = context.Format == OutputFormat.Json
            ? CliJson.Write(WorkEventsJson.From(name, record, events))
            : WorkEventText.Table(events, context.Console.Palette);
        await context.Console.WriteAsync(text, cancellationToken);
        return ExitCode.Success;
    }
}
