using System.CommandLine;
using ClusterLog.Cli.Connection;
using ClusterLog.Cli.Output;
using ClusterLog.Client;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog dlq redrive`.</summary>
internal static class DeadLetterRedriveCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var source = new LetterSourceArgument(host);
        var rate = Options.Rate("Maximum records per second. Default: unlimited");
        var where = Options.Create<KeyValuePair<string, string>?>(
            "--where", "HEADER=VALUE", "Only dead letters with this header", "HEADER=VALUE, such as tenant=7", TryParseHeader);
        var limit = Options.Long("--limit", "Redrive at most N dead letters, oldest first", 1).WithAlias("--max");
        var copies = new Option<bool>("--copies")
        {
            Description =
                "Produce copies, for originals that retention has deleted. Every reader of the topic gets them",
        };
        var detach = new Option<bool>("--detach") { Description = "Start the job and return without waiting for it" };
        var command = new CliCommand(
            "redrive",
            "Redeliver dead-lettered records to this subscription or group only",
            new("Redrive all at a limited rate", "clusterlog dlq redrive mails --rate 100"),
            new("Redrive by header", "clusterlog dlq redrive mails --where tenant=7"))
        {
            source.Name, source.IsGroup, rate, where, limit, copies, detach,
        };
        command.Details =
            "Starts a job in the brokers and waits for it. Ctrl+C cancels the job. The original records are delivered "
            + "again with their failure counts reset. A deleted or expired original is replaced by a copy if its topic "
            + "has cleanup=acked and no other subscription; otherwise its dead letter stays. A group's records wait in "
            + "the queue GROUP._redriven until its members have handled them.";
        command.SetAction((parse, cancellationToken) => RunAsync(
            new CommandContext(host, parse),
            cluster => source.ResolveAsync(parse, cluster, cancellationToken),
            new RedriveOptions
            {
                Rate = parse.GetValue(rate),
                RecordsMax = parse.GetValue(limit) ?? long.MaxValue,
                Copies = parse.GetValue(copies),
                Headers = new Dictionary<string, string>(parse.GetValue(where) is { } header ? [header] : []),
            },
            parse.GetValue(detach),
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
        CommandContext context,
        Func<ICluster, Task<string>> resolveAsync,
        RedriveOptions options,
        bool detaches,
        CancellationToken cancellationToken)
    {
        await using var cluster = context.Connect();
        var name = await resolveAsync(cluster);
        var isJson = context.Format == OutputFormat.Json;
        string text;
        if (detaches)
        {
            var job = await cluster.StartRedriveAsync(name, options, cancellationToken);
            text = isJson ? CliJson.Write(RedriveJobJson.From(job)) : RedriveJobText.Started(job);
        }
        else
        {
            var result = await cluster.RedriveAsync(name, options, cancellationToken);
            text = isJson
                ? CliJson.Write(new DeadLettersRedrivenJson(name, result.Redriven, result.Gone))
                : DeadLetterText.Redriven(name, result, options.Copies);
            if (result.Held > 0)
            {
                context.Warn(HeldLetters.Describe(result.Held));
            }
        }

        await context.Console.WriteAsync(text, cancellationToken);
        return ExitCode.Success;
    }
}
