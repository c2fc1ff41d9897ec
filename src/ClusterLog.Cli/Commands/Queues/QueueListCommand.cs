using System.CommandLine;
using ClusterLog.Cli.Commands.Accounts;
using ClusterLog.Cli.Output;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog queue list`.</summary>
internal static class QueueListCommand
{
    private static readonly string[] Headers =
    [
        "QUEUE", "VHOST", "PROTOCOL", ">READY", ">DELAYED", ">RETRYING", ">IN FLIGHT", ">DEAD LETTERS", ">CONSUMERS",
        ">PARKED",
    ];

    public static Command Create(CliHost host)
    {
        var virtualHost = VirtualHostOption.Create("List only this AMQP virtual host");
        var command = new CliCommand(
            "list",
            "List the queues of all protocols, by the names that their clients use",
            new("Print a table", "clusterlog queue list"),
            new("Find dead letters", "clusterlog queue list -o json | jq '.queues[] | select(.deadLetters > 0)'"))
        {
            virtualHost,
        };
        command.Details = "Lists every subscription that you may describe, except those that ClusterLog creates for "
            + "itself. CONSUMERS counts those of every protocol; a connection that polls counts for a minute.";
        return AccountRun.Bind(host, command, async run =>
        {
            var only = run.Parse.GetValue(virtualHost);
            var all = await run.Client.Admin.Queues.ListAsync(run.Cancel);
            var queues = all.Where(queue => only is null || queue.VirtualHost == only).ToList();
            var topics = await run.Context.TryLookUpAsync(run.Client.Admin.ListTopicsAsync, run.Cancel);
            var links = topics.ToDictionary(static topic => topic.Name, static topic => topic.MirrorLink);
            var rows = queues.ConvertAll(
                queue => QueueSummaryJson.From(queue) with { MirrorLink = links.GetValueOrDefault(queue.Topic) });
            run.Context.Names.IsVerbatim = true;
            var exitCode = await run.ListAsync(new QueueListJson(rows), Headers, rows.Select(ToRow));
            run.Context.WarnUnanswered(queues.SelectMany(static queue => queue.Unanswered));
            return exitCode;
        });
    }

    private static string[] ToRow(QueueSummaryJson queue)
    {
        long?[] others = [queue.Retrying, queue.InFlight, queue.DeadLetters, queue.Consumers, queue.Parked];
        var ready = TopicText.Number(queue.Ready);
        var delayed = SubscriptionText.Delayed(queue.Delayed, queue.Uninspected);
        var name = queue.Name + (queue.IsPaused ? " (paused)" : "") + (queue.MirrorLink is null ? "" : " (mirror)");
        return [name, queue.VirtualHost, queue.Protocol, ready, delayed, .. others.Select(TopicText.Number)];
    }
}
