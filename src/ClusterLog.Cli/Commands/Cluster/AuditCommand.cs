using System.CommandLine;
using ClusterLog.Client;
using ClusterLog.Client.Managing;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog audit`.</summary>
internal static class AuditCommand
{
    private const string Topic = "__audit";
    private const int LastDefault = 100;

    private static readonly string[] Outcomes = ["succeeded", "failed", "denied", "would-deny"];

    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var from = PositionOption.Create(host, "--from", "Where to start, such as -1h. Default: earliest, or latest with --follow");
        var principal = Options.Text("--principal", "NAME", "Only events of this user");
        var action = Options.Text("--action", "NAME", "Only this action, such as Login or DeleteTopic");
        var resource = Options.Text("--resource", "PREFIX", "Only resources with this prefix, such as topic:orders");
        var outcome = Options.Create(
            "--outcome", string.Join('|', Outcomes), "Only this outcome", "one of " + string.Join(", ", Outcomes),
            (string text, out string? value) => Outcomes.Contains(value = text.ToLowerInvariant()));
        var last = Options.Integer("--last", $"Print the newest N matches. Default: {LastDefault}", 1, 1_000_000);
        var follow = new Option<bool>("--follow", "-f") { Description = "Print events as they arrive" };
        var command = new CliCommand(
            "audit",
            "Show logins, denials and administrative changes",
            new("Denials of the last hour", "clusterlog audit --outcome denied --from -1h"),
            new("Stream events as JSON lines", "clusterlog audit --follow -o json"))
        {
            from, principal, action, resource, outcome, last, follow,
        };
        command.SetAction((parse, cancellationToken) =>
        {
            var follows = parse.GetValue(follow);
            if (follows && parse.GetValue(last) is not null)
            {
                throw new UsageException("--last cannot be combined with --follow; use --from.");
            }

            var options = new ConsumeOptions
            {
                Topic = Topic,
                From = parse.GetValue(from) ?? (follows ? StartPosition.Latest : StartPosition.Earliest),
                UntilEnd = !follows,
            };
            var context = new CommandContext(host, parse);
            var prefix = WithStoredName(context, parse.GetValue(resource) ?? "");
            return RunAsync(context, options, Matches, parse.GetValue(last) ?? LastDefault, cancellationToken);

            bool Matches(AuditLine line) =>
                (parse.GetValue(principal) is not { } user || line.Principal == user || line.Principal == $"User:{user}")
                && line.Action.Equals(parse.GetValue(action) ?? line.Action, StringComparison.OrdinalIgnoreCase)
                && line.Resource.StartsWith(prefix, StringComparison.Ordinal)
                && line.Outcome == (parse.GetValue(outcome) ?? line.Outcome);
        });
        return command;
    }

    /// <summary>Events hold the stored names of queues, and are shown with the given ones.</summary>
    private static string WithStoredName(CommandContext context, string resource) =>
        resource.Split(':', 2) is [("topic" or "subscription") and var kind, var name]
        && QueueName.Fits(QueueName.Split(name, null))
            ? $"{kind}:{context.Names.Translator.Resolve(name, null)}"
            : resource;

    private static async Task<int> RunAsync(
        CommandContext context, ConsumeOptions options, Func<AuditLine, bool> matches, int last, CancellationToken cancellationToken)
    {
        await using var cluster = context.Connect();
        try
        {
            var lines = cluster.ConsumeAsync(options, cancellationToken).Select(Parse).OfType<AuditLine>().Where(matches);
            await foreach (var line in options.UntilEnd ? NewestAsync(context, lines, last) : lines)
            {
                var text = context.Format == OutputFormat.Json
                    ? line.Json + "\n"
                    : context.Names.Translator.Show(line.ToText());
                await context.Console.WriteStreamedAsync(text, cancellationToken);
            }
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.UnknownTopic)
        {
            throw new ClusterLogException(error.Code, "The cluster has no audit topic. Set Audit.Enabled=true on the brokers.", error);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested && !options.UntilEnd)
        {
            // An interrupt is the normal end of --follow.
        }

        return ExitCode.Success;

        AuditLine? Parse(ConsumedRecord record)
        {
            var line = AuditLine.TryParse(record.Value ?? default);
            if (line is null)
            {
                context.Warn($"Offset {record.Offset} of {record.Partition} is not an audit event.");
            }

            return line;
        }
    }

    /// <summary>Sorts by time: brokers append independently, and to several partitions.</summary>
    private static async IAsyncEnumerable<AuditLine> NewestAsync(CommandContext context, IAsyncEnumerable<AuditLine> lines, int count)
    {
        var newest = new PriorityQueue<AuditLine, (DateTimeOffset, long)>();
        long total = 0;
        await foreach (var line in lines)
        {
            newest.Enqueue(line, (line.Time, total++));
            if (newest.Count > count)
            {
                newest.Dequeue();
            }
        }

        while (newest.TryDequeue(out var line, out _))
        {
            yield return line;
        }

        if (total > count)
        {
            context.Console.Error.WriteLine($"Showing the newest {count} of {total} events; raise --last for more.");
        }
    }
}
