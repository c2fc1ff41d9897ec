using System.CommandLine;
using ClusterLog.Cli.Connection;
using ClusterLog.Cli.Output;
using ClusterLog.Client;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog dlq jobs` and `clusterlog dlq cancel`.</summary>
internal static class RedriveJobCommands
{
    public static Command CreateList(CliHost host)
    {
        var source = new LetterSourceArgument(host, isOptional: true);
        var command = new CliCommand(
            "jobs",
            "List redrive jobs and their progress",
            new("List all", "clusterlog dlq jobs"),
            new("State of the newest job", "clusterlog dlq jobs mails -o json | jq -r '.jobs[0].state'"))
        {
            source.Name, source.IsGroup,
        };
        command.Details = "Shows active jobs and the last ten that have ended, newest first. SQS move tasks are listed "
            + "for their dead-letter queue and its sources.";
        command.SetAction(async (parse, cancellationToken) =>
        {
            var context = new CommandContext(host, parse);
            await using var cluster = context.Connect();
            var name = parse.GetValue(source.Name) is null
                ? null
                : await source.ResolveAsync(parse, cluster, cancellationToken);
            var jobs = await cluster.ListRedrivesAsync(name, cancellationToken);
            var text = RedriveJobText.List(jobs, context.Console.Palette);
            return await WriteAsync(context, jobs, text, cancellationToken);
        });
        return command;
    }

    public static Command CreateCancel(CliHost host)
    {
        var source = new LetterSourceArgument(host);
        var id = Options.Long("--job", "The job's number. Default: all active jobs of the subscription", 1);
        var command = new CliCommand(
            "cancel",
            "Cancel redrive jobs",
            new("Cancel all jobs of a subscription", "clusterlog dlq cancel mails"),
            new("Cancel one", "clusterlog dlq cancel mails --job 3"))
        {
            source.Name, source.IsGroup, id,
        };
        command.Details = "A job stops after its current batch. The remaining dead letters stay. An SQS move task "
            + "on a shared dead-letter queue is cancelled only by that queue's name.";
        command.SetAction((parse, cancellationToken) => CancelAsync(
            new CommandContext(host, parse),
            cluster => source.ResolveAsync(parse, cluster, cancellationToken),
            parse.GetValue(id),
            cancellationToken));
        return command;
    }

    private static async Task<int> CancelAsync(
        CommandContext context,
        Func<ICluster, Task<string>> resolveAsync,
        long? id,
        CancellationToken cancellationToken)
    {
        await using var cluster = context.Connect();
        var name = await resolveAsync(cluster);
        List<RedriveJob> jobs = [];
        if (id is { } one)
        {
            jobs.Add(await cluster.CancelRedriveAsync(name, one, cancellationToken));
        }
        else
        {
            // Newest first, so that no queued job starts when the one before it ends. Move tasks, which may be
            // refused, come last.
            var listed = await cluster.ListRedrivesAsync(name, cancellationToken);
            foreach (var job in listed.Where(static job => job.IsActive).OrderBy(job => job.Subscription != name))
            {
                jobs.Add(await cluster.CancelRedriveAsync(name, job, cancellationToken));
            }
        }

        var text = jobs.Count == 0 ? "No active redrive jobs.\n" : RedriveJobText.List(jobs, context.Console.Palette);
        return await WriteAsync(context, jobs, text, cancellationToken);
    }

    private static async Task<int> WriteAsync(
        CommandContext context, IEnumerable<RedriveJob> jobs, string text, CancellationToken cancellationToken)
    {
        await context.Console.WriteAsync(
            context.Format == OutputFormat.Json
                ? CliJson.Write(new RedriveJobListJson([.. jobs.Select(RedriveJobJson.From)]))
                : text,
            cancellationToken);
        return ExitCode.Success;
    }
}
