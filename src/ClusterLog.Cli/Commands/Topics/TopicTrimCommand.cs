using System.CommandLine;
using ClusterLog.Cli.Connection;
using ClusterLog.Cli.Output;
using ClusterLog.Client;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog topic trim` and `clusterlog topic purge`.</summary>
internal static class TopicTrimCommand
{
    /// <summary>Builds `topic trim`.</summary>
    public static Command CreateTrim(CliHost host)
    {
        var before = PositionOption.Create(host, "--before", "First record to keep: an offset, a time (2026-01-31T12:00:00Z) or a time ago (-7d)");
        var keep = Options.Long("--keep", "Keep the newest N records of each partition, not counting hidden ones", 0);
        var command = new CliCommand(
            "trim",
            "Delete a topic's records before an offset or a time, or beyond a number",
            new("Keep the last week", "clusterlog topic trim orders --before -7d"),
            new("Keep the newest 1,000 records", "clusterlog topic trim orders --keep 1000"),
            new("One partition, in a script", "clusterlog topic trim orders --partition 0 --before 1500 --yes"))
        {
            before, keep,
        };
        command.Validators.Add(result =>
        {
            if (result.GetResult(before) is null == result.GetResult(keep) is null)
            {
                result.AddError("Specify either --before or --keep.");
            }
        });
        return Complete(host, command, parse => parse.GetValue(keep) is { } length
            ? (default, length, $"all but the newest {HumanFormat.Count(length, "record")}")
            : (parse.GetValue(before)!.Value, null, $"the records before {parse.GetResult(before)!.Tokens[^1].Value}"));
    }

    /// <summary>Builds `topic purge`.</summary>
    public static Command CreatePurge(CliHost host) => Complete(
        host,
        new CliCommand(
            "purge",
            "Delete all records of a topic, and keep the topic",
            new("Ask for confirmation", "clusterlog topic purge orders"),
            new("In a script", "clusterlog topic purge orders --yes")),
        static _ => (StartPosition.Latest, null, "all records"));

    private static CliCommand Complete(
        CliHost host, CliCommand command, Func<ParseResult, (StartPosition Before, long? Keep, string Records)> select)
    {
        var topic = TopicArgument.Existing(host);
        var partition = Options.Integer("--partition", "Only this partition. Default: all", 0);
        var yes = Confirmation.Option();
        command.Add(topic);
        command.Add(partition);
        command.Add(yes);
        command.Details = "This cannot be undone. Unfinished and delayed work is deleted too. Consumer groups that have not read the "
            + "records get OffsetOutOfRange.";
        command.SetAction(async (parse, cancellationToken) =>
        {
            var (context, name, number) = (new CommandContext(host, parse), parse.GetRequiredValue(topic), parse.GetValue(partition));
            var (before, keep, records) = select(parse);
            var what = $"{records} in {(number is null ? "every partition" : $"partition {number}")} of topic '{name}'";
            if (!await Confirmation.IsGivenAsync(
                context, parse.GetValue(yes), $"Deleting {what}", $"Delete {what}", "Nothing was deleted.", cancellationToken))
            {
                return ExitCode.Failed;
            }

            await using var cluster = context.Connect();
            var trimmed = keep is { } length
                ? await KeepAsync(cluster, name, number, length, cancellationToken)
                : TopicTrimmedJson.From(name, await cluster.TrimTopicAsync(name, before, number, cancellationToken));
            var text = context.Format == OutputFormat.Json
                ? CliJson.Write(trimmed)
                : string.Concat(trimmed.Partitions.Select(one => $"{name}/{one.Partition} now starts at offset {one.EarliestOffset}.\n"));
            await context.Console.WriteAsync(text, cancellationToken);
            return ExitCode.Success;
        });
        return command;
    }

    private static async Task<TopicTrimmedJson> KeepAsync(
        ICluster cluster, string topic, int? partition, long length, CancellationToken cancellationToken)
    {
        var numbers = partition is { } only
            ? [only]
            : Enumerable.Range(0, (await cluster.DescribeTopicAsync(topic, cancellationToken)).Partitions.Count);
        return new(topic, await Task.WhenAll(numbers.Select(async number =>
        {
            var log = cluster.GetLog(topic, number);
            await log.TrimToLengthAsync(length, default, cancellationToken);
            return new TrimmedPartitionJson(number, (await log.DescribeAsync(cancellationToken)).FirstOffset);
        })));
    }
}
