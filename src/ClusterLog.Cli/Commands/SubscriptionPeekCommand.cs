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
        var state = Options.Choice(
            "--state", "Those that workers get next, are not due yet, are with a worker, come again, or hold back their key", WorkState.Ready);
        var limit = Options.Integer("--limit", $"Stop after N records. Default: {LimitDefault}", 1).WithAlias("--max");
        var command = new CliCommand(
            "peek",
            "Print records of a subscription, and leave them as they are",
            new("What comes next?", "clusterlog subscription peek mails --limit 10"),
            new("What is being worked on?", "clusterlog subscription peek mails --state leased"))
        {
            subscription, state, limit,
        };
        command.Details =
            "A record is a line: its partition and offset, how often it was given out, how often that has failed, until when it is leased or "
            + "from when on it comes, and its value, with a tab after each. With --output json it is as `consume` writes it.";
        command.SetAction((parse, cancellationToken) => RunAsync(
            new CommandContext(host, parse),
            parse.GetRequiredValue(subscription),
            new PeekOptions { State = parse.GetValue(state), RecordsMax = parse.GetValue(limit) ?? LimitDefault },
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        CommandContext context, string name, PeekOptions options, CancellationToken cancellationToken)
    {
        await using var cluster = context.Connect();
        var output = new OutputBuffer(context.Console.Output);
        using var json = context.Format == OutputFormat.Json ? new JsonRecordWriter(output) : null;
        foreach (var record in await cluster.PeekAsync(name, options, cancellationToken))
        {
            if (json is null)
            {
                PeekedRecordText.Write(output, record);
            }
            else
            {
                json.Write(record.Record);
            }
        }

        await output.FlushAsync(cancellationToken);
        return ExitCode.Success;
    }
}
