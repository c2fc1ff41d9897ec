using System.CommandLine;
using ClusterLog.Cli.Connection;
using ClusterLog.Cli.Output;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog dlq peek`.</summary>
internal static class DeadLetterPeekCommand
{
    private const long LimitDefault = 100;

    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var source = new LetterSourceArgument(host);
        var limit = Options.Long("--limit", $"Stop after N dead letters. Default: {LimitDefault}", 1).WithAlias("--max");
        var decode = new DecodeOptions();
        var command = new CliCommand(
            "peek",
            "Print dead letters without removing them",
            new("Show failed records", "clusterlog dlq peek mails"),
            new("Include headers", "clusterlog dlq peek mails --limit 1 --output json"))
        {
            source.Name, source.IsGroup, limit, decode.Decode, decode.NoDecode,
        };
        command.Details =
            "Each line has the original's position (TOPIC/PARTITION@OFFSET), failure count, last failure reason "
            + "and value, separated by tabs. JSON output is that of `consume`.";
        command.SetAction(async (parse, cancellationToken) =>
        {
            var context = new CommandContext(host, parse);
            var decodes = decode.IsWanted(parse, context);
            await using var cluster = context.Connect();
            var name = await source.ResolveAsync(parse, cluster, cancellationToken);
            return await RunAsync(context, cluster, name, parse.GetValue(limit), decodes, cancellationToken);
        });
        return command;
    }

    private static async Task<int> RunAsync(
        CommandContext context,
        ICluster cluster,
        string name,
        long? limit,
        bool decodes,
        CancellationToken cancellationToken)
    {
        using var output = new RecordOutput(context, cluster, decodes, buffer => context.Format == OutputFormat.Json
            ? new JsonRecordWriter(buffer)
            : new DeadLetterWriter(buffer, context.Names.Translator));
        var left = limit ?? LimitDefault;
        await foreach (var letter in cluster.ReadDeadLettersAsync(name, cancellationToken))
        {
            output.Write(letter);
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
