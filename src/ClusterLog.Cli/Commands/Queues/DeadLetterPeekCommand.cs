using System.CommandLine;
using ClusterLog.Cli.Output;
using ClusterLog.Cli.Terminal;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog dlq peek`.</summary>
internal static class DeadLetterPeekCommand
{
    private const long LimitDefault = 100;

    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var subscription = SubscriptionArgument.Existing(host);
        var limit = Options.Long("--limit", $"Stop after N dead letters. Default: {LimitDefault}", 1).WithAlias("--max");
        var command = new CliCommand(
            "peek",
            "Print dead letters without removing them",
            new("Show failed records", "clusterlog dlq peek mails"),
            new("Include headers", "clusterlog dlq peek mails --limit 1 --output json"))
        {
            subscription, limit,
        };
        command.Details =
            "Each line has the original's position (TOPIC/PARTITION@OFFSET), failure count, last failure reason "
            + "and value, separated by tabs. JSON output is that of `consume`.";
        command.SetAction((parse, cancellationToken) => RunAsync(
            new CommandContext(host, parse),
            parse.GetRequiredValue(subscription),
            parse.GetValue(limit),
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        CommandContext context, string name, long? limit, CancellationToken cancellationToken)
    {
        await using var cluster = context.Connect();
        var output = new OutputBuffer(context.Console.Output);
        using IRecordWriter writer = context.Format == OutputFormat.Json
            ? new JsonRecordWriter(output)
            : new DeadLetterWriter(output, context.Names.Translator);
        var left = limit ?? LimitDefault;
        await foreach (var letter in cluster.ReadDeadLettersAsync(name, cancellationToken))
        {
            writer.Write(letter);
            if (output.IsFull)
            {
                await output.FlushAsync(cancellationToken);
            }

            if (--left == 0)
            {
                break;
            }
        }

        await output.FlushAsync(cancellationToken);
        if (limit is null && left == 0)
        {
            context.WarnDefaultLimit(LimitDefault);
        }

        return ExitCode.Success;
    }
}
