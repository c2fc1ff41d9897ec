using System.CommandLine;
using System.CommandLine.Parsing;
using ClusterLog.Client;
using ClusterLog.Client.Consuming;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog consume`: a record is a line.</summary>
internal static class ConsumeCommand
{
    private const string UntilEnd = "end";

    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var topic = TopicArgument.Existing(host);
        var group = GroupArgument.Option(
            host, "Join this consumer group and continue from its committed offsets");
        var from = PositionOption.Create(
            host,
            "--from",
            "Start at earliest, latest, an offset, or a time (2026-01-31T12:00:00Z, @1769860800, -5m). Default: earliest");
        var last = Options.Integer("--last", "Start with the last N records of each partition", 1).WithAlias("--tail");
        var until = NewUntil();
        var follow =
            new Option<bool>("--follow", "-f") { Description = "Wait for new records until Ctrl-C" };
        var partition = Options.Integer("--partition", "Read only this partition", 0).WithAlias("-p");
        var max = Options.Long("--max", "Stop after N records", 1).WithAlias("--limit");
        var reset = NewReset();
        var separator = KeySeparatorOption.ForOutput();
        var metadata = new Option<bool>("--show-metadata")
        {
            Description = "Print partition, offset and time before each record, with a tab after each",
        };
        var rack = new Option<string?>("--rack") { Description = "Read from replicas in this rack where possible", HelpName = "NAME" };
        var decode = new DecodeOptions();
        var where = WhereOption.Create(group);
        var type = NewType(group);
        var command = new CliCommand("consume", "Print the records of a topic, one per line", Examples)
        {
            topic, group, from, last, until, follow, partition, max, reset, separator, metadata, rack,
            decode.Decode, decode.NoDecode, where, type,
        };
        command.Validators.Add(result => Validate(result, group, from, partition, follow, until));
        command.Validators.Add(result => ValidateLast(result, last, from, group));
        command.Details = Details;
        command.SetAction((parse, cancellationToken) =>
        {
            var context = new CommandContext(host, parse);
            var options = new ConsumeOptions
            {
                Topic = parse.GetRequiredValue(topic),
                From = parse.GetValue(from) ?? StartPosition.Earliest,
                Partitions = parse.GetValue(partition) is { } one ? [one] : null,
                UntilEnd = !parse.GetValue(follow),
                WhenOutOfRange = parse.GetValue(reset),
                Rack = parse.GetValue(rack),
            };
            var layout = new RecordLayout(
                context.Format, parse.GetValue(separator), parse.GetValue(metadata), decode.IsWanted(parse, context));
            var recordsMax = parse.GetValue(max) ?? long.MaxValue;
            return parse.GetValue(group) is { } name
                ? ConsumeGroupRun.RunAsync(context, name, options, layout, recordsMax, cancellationToken)
                : new ConsumeRun(context, options, layout, recordsMax)
                {
                    Last = parse.GetValue(last),
                    Where = parse.GetValue(where),
                    Type = parse.GetValue(type),
                    StartOffset = PositionOption.OffsetOf(parse, from),
                }.RunAsync(cancellationToken);
        });
        return command;
    }

    private static void Validate(
        CommandResult result,
        Option<string?> group,
        Option<StartPosition?> from,
        Option<int?> partition,
        Option<bool> follow,
        Option<string?> until)
    {
        if (result.GetValue(follow) && result.GetResult(until) is not null)
        {
            result.AddError("--follow cannot be combined with --until end.");
        }

        if (result.GetResult(group) is null)
        {
            return;
        }

        if (result.GetResult(partition) is not null)
        {
            result.AddError("--group cannot be combined with --partition: the group assigns the partitions.");
        }

        if (PositionOption.Peek(result, from) is { } start && start != StartPosition.Earliest && start != StartPosition.Latest)
        {
            result.AddError(
                "With --group, --from is earliest or latest, and applies to partitions without a committed offset. "
                + "To move a group, use `clusterlog group reset`.");
        }
    }

    private static void ValidateLast(CommandResult result, Option last, Option<StartPosition?> from, Option group)
    {
        if (result.GetResult(last) is not null && (result.GetResult(from) ?? result.GetResult(group)) is { } other)
        {
            result.AddError($"--last cannot be combined with {other.Option.Name}.");
        }

        // kcat and rpk read a negative offset as a count; here it could also be a duration that lacks its unit.
        if (result.GetResult(from)?.Tokens is [{ Value: ['-', .. var digits] }] && uint.TryParse(digits, out var count))
        {
            result.AddError($"--from must be {StartPositionParser.Expected}. For the last {count} records, use --last {count}.");
        }
    }

    private static Option<string?> NewUntil()
    {
        var until = new Option<string?>("--until")
        {
            Description = "Stop at the current end of the topic. This is the default without --follow",
            HelpName = UntilEnd,
            CustomParser = result =>
                Options.Read(result, "'end'", (string text, out string? value) => (value = text.ToLowerInvariant()) == UntilEnd),
        };
        until.CompletionSources.Add(UntilEnd);
        return until;
    }

    private static Option<string?> NewType(Option group)
    {
        var type = Options.Text("--type", "NAME", "Print only the records of exactly this type, such as order.placed");
        type.Validators.Add(result =>
        {
            if (result.GetResult(group) is not null)
            {
                result.AddError("--type cannot be combined with --group, which would commit the skipped records.");
            }
        });
        return type;
    }

    private static Option<OffsetResetPolicy> NewReset() => Options.Choice(
        "--reset",
        "Where to continue if an offset is out of range, for example after retention",
        OffsetResetPolicy.Fail);

    private const string Details =
        "Prints each value unchanged, followed by a newline, and stops at the current end of the topic. Records are in order "
        + "within a partition, but not across partitions. With -o json, each line is a complete record, which "
        + "`produce --format json` can read. On a terminal, or with --decode, records that have a schema id "
        + "are printed as JSON.\n\n"
        + "With --group, offsets are committed after the lines are written. Ctrl-C exits with 0 under --follow, and with 130 "
        + "otherwise.";

    private static readonly CommandExample[] Examples =
    [
        new("Print the whole topic", "clusterlog consume orders > orders.jsonl"),
        new("Print new records as they arrive", "clusterlog consume orders --from latest --follow"),
        new("Print the last 10 records of each partition", "clusterlog consume orders --last 10"),
        new("Print the last five minutes of one partition", "clusterlog consume orders --from -5m --partition 2"),
        new("Print 10 records with keys, headers and timestamps", "clusterlog consume orders --max 10 --output json"),
        new("Search by a JSON field", "clusterlog consume orders --where 'value.total>100'"),
        new("Print keys and values", "clusterlog consume orders --key-separator :"),
        new("Decode Avro, Protobuf or JSON Schema records", "clusterlog consume orders --decode > orders.jsonl"),
        new("Continue where the previous run stopped", "clusterlog consume orders --group nightly > new.jsonl"),
        new("Skip records that retention has deleted", "clusterlog consume orders --follow --reset earliest"),
    ];
}
