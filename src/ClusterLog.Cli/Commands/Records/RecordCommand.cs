using System.CommandLine;
using ClusterLog.Cli.Output;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog record`: the records of one partition, by id.</summary>
internal static class RecordCommand
{
    private const string ExpectedId = "a record id, such as 1769860800000-42";

    public static Command Create(CliHost host) => new CliCommand(
        "record",
        "List and hide records by their ids, and cancel or reschedule delayed ones",
        new("Print the newest 10 records with their ids", "clusterlog record list orders --reverse --max 10"),
        new("Print the length and the last id", "clusterlog record describe orders"))
    {
        CreateList(host),
        CreateDescribe(host),
        CreateHide(host),
        DelayCommands.CreateCancel(host),
        DelayCommands.CreateReschedule(host),
    };

    private static CliCommand CreateList(CliHost host)
    {
        var (topic, partition, decode) = (TopicArgument.Existing(host), NewPartition(), new DecodeOptions());
        var from = NewBound("--from", "Lowest id, or a time in Unix ms. Default: the oldest", RecordId.FirstAt);
        var to = NewBound("--to", "Highest id, or a time in Unix ms. Default: the newest", RecordId.LastAt);
        var reverse = new Option<bool>("--reverse") { Description = "Print the newest record first" };
        var max = Options.Long("--max", "Stop after N records", 1).WithAlias("--limit");
        var command = new CliCommand(
            "list",
            "Print the records between two ids, each with its id",
            new("Print the newest 10 records", "clusterlog record list orders --reverse --max 10"),
            new("Print from an id on, as JSON", "clusterlog record list orders --from 1769860800000-42 -o json"))
        {
            topic, partition, from, to, reverse, max, decode.Decode, decode.NoDecode,
        };
        command.Details = "Prints the id, a tab and the value. Both bounds are inclusive. Hidden records are left out.";
        command.SetAction(async (parse, cancellationToken) =>
        {
            var (context, ids) = (new CommandContext(host, parse), new Queue<RecordId>());
            var range = new RecordRange
            {
                From = parse.GetValue(from) ?? RecordId.Min,
                To = parse.GetValue(to) ?? RecordId.Max,
                IsReverse = parse.GetValue(reverse),
                CountMax = parse.GetValue(max) ?? long.MaxValue,
            };
            await using var cluster = context.Connect();
            using var output = new RecordOutput(context, cluster, decode.IsWanted(parse, context), buffer =>
                context.Format == OutputFormat.Json
                    ? new JsonRecordWriter(buffer) { Ids = ids }
                    : new TextRecordWriter(buffer, keySeparator: null, showMetadata: false) { Ids = ids });
            var log = cluster.GetLog(parse.GetRequiredValue(topic), parse.GetValue(partition) ?? 0);
            await foreach (var (id, record) in log.ReadAsync(range, cancellationToken))
            {
                ids.Enqueue(id);
                output.Write(record);
                await (output.IsFull ? output.FlushAsync(cancellationToken) : default);
            }

            await output.FlushAsync(cancellationToken);
            return ExitCode.Success;
        });
        return command;
    }

    private static CliCommand CreateDescribe(CliHost host)
    {
        var (topic, partition) = (TopicArgument.Existing(host), NewPartition());
        var command = new CliCommand(
            "describe",
            "Print a partition's number of visible records and its last id",
            new("Describe a stream", "clusterlog record describe orders"),
            new("In a script", "clusterlog record describe orders --partition 2 -o json | jq .length"))
        {
            topic, partition,
        };
        command.SetAction(async (parse, cancellationToken) =>
        {
            var context = new CommandContext(host, parse);
            await using var cluster = context.Connect();
            var log = cluster.GetLog(parse.GetRequiredValue(topic), parse.GetValue(partition) ?? 0);
            var (length, first, end, lastId, hiddenId) = await log.DescribeAsync(cancellationToken);
            var text = context.Format == OutputFormat.Json
                ? CliJson.Write(new RecordLogJson(length, first, end, $"{lastId}", $"{hiddenId}"))
                : $"Length:          {length}\nFirst offset:    {first}\nEnd offset:      {end}\n"
                    + $"Last id:         {lastId}\nLast hidden id:  {hiddenId}\n";
            await context.Console.WriteAsync(text, cancellationToken);
            return ExitCode.Success;
        });
        return command;
    }

    private static CliCommand CreateHide(CliHost host)
    {
        var (topic, partition, yes) = (TopicArgument.Existing(host), NewPartition(), Confirmation.Option());
        var ids = new Argument<string[]>("ID") { Description = "Record ids", Arity = ArgumentArity.OneOrMore };
        var command = new CliCommand(
            "hide",
            "Hide records from reads by id, which include those of Redis clients",
            new("Ask for confirmation", "clusterlog record hide orders 1769860800000-42"),
            new("In a script", "clusterlog record hide orders 1769860800000-42 1769860800007-43 --yes"))
        {
            topic, ids, partition, yes,
        };
        command.Details = "This cannot be undone. The records stay on disk, and consumers and workers still get them.";
        command.SetAction(async (parse, cancellationToken) =>
        {
            var (context, name) = (new CommandContext(host, parse), parse.GetRequiredValue(topic));
            var wanted = Array.ConvertAll(parse.GetRequiredValue(ids), ParseId);
            var what = $"{HumanFormat.Count(wanted.Length, "record")} of topic '{name}'";
            var isConfirmed = parse.GetValue(yes);
            if (!await Confirmation.IsGivenAsync(
                context, isConfirmed, $"Hiding {what}", $"Hide {what}", "Nothing was hidden.", cancellationToken))
            {
                return ExitCode.Failed;
            }

            await using var cluster = context.Connect();
            var count = await cluster.GetLog(name, parse.GetValue(partition) ?? 0).HideAsync(wanted, cancellationToken);
            var text = context.Format == OutputFormat.Json
                ? CliJson.Write(new RecordsHiddenJson(count))
                : $"Hid {count} of {HumanFormat.Count(wanted.Length, "record")}.\n";
            await context.Console.WriteAsync(text, cancellationToken);
            return ExitCode.Success;
        });
        return command;
    }

    private static RecordId ParseId(string text) => RecordId.TryParse(text, out var id)
        ? id
        : throw new UsageException($"ID must be {ExpectedId}; found '{PrintableText.Shorten(text)}'.");

    private static Option<int?> NewPartition() =>
        Options.Integer("--partition", "The partition. Default: 0", 0).WithAlias("-p");

    private static Option<RecordId?> NewBound(string name, string description, Func<long, RecordId> ofTime) =>
        Options.Create(name, "ID", description, $"{ExpectedId}, or its time", (string text, out RecordId? value) =>
        {
            value = RecordId.TryParse(text, out var id) ? id
                : RecordId.TryParse($"{text}-0", out id) ? ofTime(id.Time)
                : null;
            return value is not null;
        });
}
