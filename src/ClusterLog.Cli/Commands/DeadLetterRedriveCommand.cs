using System.CommandLine;
using ClusterLog.Cli.Output;
using ClusterLog.Client;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog dlq redrive`.</summary>
internal static class DeadLetterRedriveCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var subscription = SubscriptionArgument.Existing(host);
        var rate = Options.Rate("Maximum records per second. Default: unlimited");
        var where = Options.Create<KeyValuePair<string, string>?>(
            "--where", "HEADER=VALUE", "Only dead letters with this header", "HEADER=VALUE, such as tenant=7", TryParseHeader);
        var limit = Options.Long("--limit", "Redrive at most N dead letters, oldest first", 1).WithAlias("--max");
        var copies = new Option<bool>("--copies")
        {
            Description =
                "Produce copies, for originals that retention has deleted. Every reader of the topic gets them",
        };
        var command = new CliCommand(
            "redrive",
            "Redeliver dead-lettered records to this subscription only",
            new("Redrive all at a limited rate", "clusterlog dlq redrive mails --rate 100"),
            new("Redrive by header", "clusterlog dlq redrive mails --where tenant=7"))
        {
            subscription, rate, where, limit, copies,
        };
        command.Details =
            "The original records are delivered again with their failure counts reset. A dead letter whose "
            + "original was deleted stays in place.";
        command.SetAction((parse, cancellationToken) => RunAsync(
            new CommandContext(host, parse),
            parse.GetRequiredValue(subscription),
            new RedriveOptions
            {
                Rate = parse.GetValue(rate),
                RecordsMax = parse.GetValue(limit) ?? long.MaxValue,
                Copies = parse.GetValue(copies),
                Where = parse.GetValue(where) is { } header ? letter => letter.GetHeader(header.Key) == header.Value : static _ => true,
            },
            cancellationToken));
        return command;
    }

    private static bool TryParseHeader(string text, out KeyValuePair<string, string>? header)
    {
        var at = text.IndexOf('=', StringComparison.Ordinal);
        header = at > 0 ? new(text[..at], text[(at + 1)..]) : null;
        return at > 0;
    }

    private static async Task<int> RunAsync(
        CommandContext context, string name, RedriveOptions options, CancellationToken cancellationToken)
    {
        await using var cluster = context.Connect();
        var result = await cluster.RedriveAsync(name, options, cancellationToken);
        var text = context.Format == OutputFormat.Json
            ? CliJson.Write(new DeadLettersRedrivenJson(name, result.Redriven, result.Gone))
            : DeadLetterText.Redriven(name, result, options.Copies);
        await context.Console.WriteAsync(text, cancellationToken);
        return ExitCode.Success;
    }
}
