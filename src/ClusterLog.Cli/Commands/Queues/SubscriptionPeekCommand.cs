using System.CommandLine;
using ClusterLog.Cli.Output;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog subscription peek`.</summary>
internal static class SubscriptionPeekCommand
{
    private const int LimitDefault = 100;

    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var subscription = SubscriptionArgument.Existing(host);
        var state = CreateStateOption();
        var limit = Options.Integer("--limit", $"Stop after N records. Default: {LimitDefault}", 1).WithAlias("--max");
        var decode = new DecodeOptions();
        var command = new CliCommand(
            "peek",
            "Print a subscription's records without leasing them",
            new("Show the next records", "clusterlog subscription peek mails --limit 10"),
            new("Show records in flight", "clusterlog subscription peek mails --state in-flight"))
        {
            subscription, state, limit, decode.Decode, decode.NoDecode,
        };
        command.Details =
            "Each line has the partition (such as orders/0), offset, delivery count, failure count, lease expiry "
            + "or due time ('-' means now) and value, separated by tabs. JSON output is that of `consume`.";
        command.SetAction((parse, cancellationToken) =>
        {
            var context = new CommandContext(host, parse);
            var (name, decodes) = (parse.GetRequiredValue(subscription), decode.IsWanted(parse, context));
            return RunAsync(context, name, parse.GetValue(state), parse.GetValue(limit), decodes, cancellationToken);
        });
        return command;
    }

    private static Option<WorkState> CreateStateOption()
    {
        string[] names = ["ready", "delayed", "in-flight", "retrying", "parked"];
        var option = Options.Create(
            "--state",
            string.Join('|', names),
            "Show records in this state. Default: ready",
            "one of " + string.Join(", ", names),
            static (string text, out WorkState state) =>
            {
                // The released names "leased" and "waiting" keep working.
                var name = text.Replace("-", string.Empty, StringComparison.Ordinal);
                return Enum.TryParse(name, ignoreCase: true, out state) && name.All(char.IsAsciiLetter);
            });
        option.DefaultValueFactory = static _ => WorkState.Ready;
        option.CompletionSources.Clear();
        option.CompletionSources.Add(names);
        return option;
    }

    private static async Task<int> RunAsync(
        CommandContext context,
        string name,
        WorkState state,
        int? limit,
        bool decodes,
        CancellationToken cancellationToken)
    {
        await using var cluster = context.Connect();
        var options = new PeekOptions { State = state, RecordsMax = limit ?? LimitDefault };
        var records = await cluster.PeekAsync(name, options, cancellationToken);
        using var output = new RecordOutput(context, cluster, decodes, buffer => context.Format == OutputFormat.Json
            ? new JsonRecordWriter(buffer)
            : new PeekedRecordWriter(buffer, records, context.Names.Translator));
        foreach (var record in records)
        {
            output.Write(record.Record);
        }

        await output.FlushAsync(cancellationToken);
        if (limit is null && records.Count == LimitDefault)
        {
            context.WarnDefaultLimit(LimitDefault);
        }

        return ExitCode.Success;
    }
}
