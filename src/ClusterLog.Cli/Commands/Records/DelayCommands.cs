using System.CommandLine;
using ClusterLog.Cli.Output;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog record cancel` and `clusterlog record reschedule`.</summary>
internal static class DelayCommands
{
    private const string Details =
        "Name the record by --message-id, or by --partition and --offset. The change applies to all subscriptions of "
        + "the topic, and is in time until one of them has delivered the record. Exits with 1 if it was not in time, "
        + "or if there is no such record.";

    public static CliCommand CreateCancel(CliHost host)
    {
        var target = new Target(host);
        var command = new CliCommand(
            "cancel",
            "Cancel a delayed record, so that no worker receives it",
            new("By the id that the sender chose", "clusterlog record cancel reminders --message-id invoice-4711"),
            new("By its position", "clusterlog record cancel reminders --partition 0 --offset 42"))
        {
            target.Topic, target.MessageId, target.Partition, target.Offset,
        };
        command.Details = Details;
        command.SetAction(async (parse, cancellationToken) =>
        {
            var context = new CommandContext(host, parse);
            var record = target.Read(parse);
            await using var cluster = context.Connect();
            var result = await cluster.Delays.CancelAsync(record, cancellationToken);
            return await ReportAsync(context, result, cancellationToken);
        });
        return command;
    }

    public static CliCommand CreateReschedule(CliHost host)
    {
        var target = new Target(host);
        var after = Options.DurationFromZero("--deliver-after", "New delay, counted from now", hoursMax: 876_000);
        var at = Options.Create<DateTimeOffset?>(
            "--deliver-at", "TIME", "New due time", "a time, such as 2026-01-31T08:00:00Z", TryParseTime);
        var command = new CliCommand(
            "reschedule",
            "Give a delayed record an earlier or later due time",
            new("Postpone it", "clusterlog record reschedule reminders --message-id invoice-4711 --deliver-after 2d"),
            new("Deliver it now", "clusterlog record reschedule reminders -p 0 --offset 42 --deliver-after 0s"))
        {
            target.Topic, target.MessageId, target.Partition, target.Offset, after, at,
        };
        command.Details = Details;
        command.SetAction(async (parse, cancellationToken) =>
        {
            var context = new CommandContext(host, parse);
            var record = target.Read(parse);
            var delay = parse.GetValue(after);
            var time = parse.GetValue(at);
            if (delay.HasValue == time.HasValue)
            {
                throw new UsageException("Give either --deliver-after or --deliver-at.");
            }

            await using var cluster = context.Connect();
            var result = time is { } deliverAt
                ? await cluster.Delays.RescheduleAsync(record, deliverAt, cancellationToken)
                : await cluster.Delays.RescheduleAsync(record, delay.GetValueOrDefault(), cancellationToken);
            return await ReportAsync(context, result, cancellationToken);
        });
        return command;
    }

    private static bool TryParseTime(string text, out DateTimeOffset? value)
    {
        value = TimeParser.TryParseAbsolute(text, out var time) ? time : null;
        return value is not null;
    }

    private static async Task<int> ReportAsync(
        CommandContext context, DelayResult result, CancellationToken cancellationToken)
    {
        var record = $"record at offset {result.Offset?.Value} of {result.Partition}";
        var (outcome, sentence) = result.Outcome switch
        {
            DelayOutcome.Cancelled => ("cancelled", $"The {record} is cancelled."),
            DelayOutcome.Rescheduled => ("rescheduled", $"The {record} is rescheduled."),
            DelayOutcome.TooLate => ("tooLate", $"Too late: the {record} was already delivered or removed."),
            _ => ("notFound", "The topic stores no such delayed record."),
        };
        var json = new DelayResultJson(outcome, result.IsInTime, result.Partition?.Partition, result.Offset?.Value);
        var text = context.Format == OutputFormat.Json ? CliJson.Write(json) : $"{sentence}\n";
        await context.Console.WriteAsync(text, cancellationToken);
        return result.IsInTime ? ExitCode.Success : ExitCode.Failed;
    }

    /// <summary>The argument and the options that name the record.</summary>
    private sealed class Target(CliHost host)
    {
        public Argument<string> Topic { get; } = TopicArgument.Existing(host);

        public Option<string?> MessageId { get; } = Options.Text("--message-id", "ID", "The record's message id");

        public Option<int?> Partition { get; } =
            Options.Integer("--partition", "The record's partition", 0).WithAlias("-p");

        public Option<long?> Offset { get; } = Options.Long("--offset", "The record's offset", 0);

        public DelayedRecord Read(ParseResult parse)
        {
            var topic = parse.GetRequiredValue(Topic);
            return (parse.GetValue(MessageId), parse.GetValue(Partition), parse.GetValue(Offset)) switch
            {
                ({ Length: > 0 } id, null, null) => DelayedRecord.WithMessageId(topic, id),
                (null, int partition, long offset) => DelayedRecord.At(new(topic, partition), new(offset)),
                _ => throw new UsageException("Give either --message-id, or --partition and --offset."),
            };
        }
    }
}
