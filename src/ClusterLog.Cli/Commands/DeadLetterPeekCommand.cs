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
            "Print dead letters that are left, and leave them as they are",
            new("What has gone wrong?", "clusterlog dlq peek mails"),
            new("With all their headers", "clusterlog dlq peek mails --limit 1 --output json"))
        {
            subscription, limit,
        };
        command.Details = "A letter is a line: where its original stands, how often it has failed, why it did the last time, and its "
            + "value, with a tab after each. With --output json it is as `consume` writes it.";
        command.SetAction((parse, cancellationToken) => RunAsync(
            new CommandContext(host, parse), parse.GetRequiredValue(subscription), parse.GetValue(limit) ?? LimitDefault, cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(CommandContext context, string name, long limit, CancellationToken cancellationToken)
    {
        await using var cluster = context.Connect();
        var output = new OutputBuffer(context.Console.Output);
        using IRecordWriter writer = context.Format == OutputFormat.Json ? new JsonRecordWriter(output) : new DeadLetterWriter(output);
        await foreach (var letter in cluster.ReadDeadLettersAsync(name, cancellationToken))
        {
            writer.Write(letter);
            if (output.IsFull)
            {
                await output.FlushAsync(cancellationToken);
            }

            if (--limit == 0)
            {
                break;
            }
        }

        await output.FlushAsync(cancellationToken);
        return ExitCode.Success;
    }
}
