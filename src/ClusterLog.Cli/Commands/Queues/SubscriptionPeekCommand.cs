using System.CommandLine;
using ClusterLog.Cli.Output;
using ClusterLog.Cli.Terminal;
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
        var command = new CliCommand(
            "peek",
            "Print a subscription's records without leasing them",
            new("Show the next records", "clusterlog subscription peek mails --limit 10"),
            new("Show records in flight", "clusterlog subscription peek mails --state in-flight"))
        {
            subscription, state, limit,
        };
        command.Details =
            "Each line has the partition (such as orders/0), offset, delivery count, failure count, lease expiry "
            + "or due time ('-' means now) and value, separated by tabs. JSON output is that of `consume`.";
        command.SetAction((parse, cancellationToken) => RunAsync(
            new CommandContext(host, parse),
            parse.GetRequiredValue(subscription),
            parse.GetValue(state),
            parse.GetValue(limit),
            cancellationToken));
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
        CommandContext context, string name, WorkState state, int? limit, CancellationToken cancellationToken)
    {
        await using var cluster = context.Connect();
        var output = new OutputBuffer(context.Console.Output);
        using var json = context.Format == OutputFormat.Json ? new JsonRecordWriter(output) : null;
        var options = new PeekOptions { State = state, RecordsMax = limit ?? LimitDefault };
        var records = await cluster.PeekAsync(name, options, cancellationToken);
        foreach (var record in records)
        {
            if (json is null)
            {
                PeekedRecordText.Write(output, record, context.Names.Translator);
            }
            else
            {
                json.Write(record.Record);
            }
        }

        await output.FlushAsync(cancellationToken);
        if (limit is null && records.Count == LimitDefault)
        {
            context.WarnDefaultLimit(LimitDefault);
        }

        return ExitCode.Success;
    }
}
