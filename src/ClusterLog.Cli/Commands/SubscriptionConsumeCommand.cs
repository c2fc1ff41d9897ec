using System.CommandLine;
using ClusterLog.Client;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog subscription consume`: the work of a subscription, a line each.</summary>
internal static class SubscriptionConsumeCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var subscription = SubscriptionArgument.Existing(host);
        var limit = Options.Long("--limit", "Stop after so many records", 1);
        var lease = Options.DurationFromZero(
            "--lease", "How long records stay with this command if it is killed; the subscription's when left out", hoursMax: 12);
        var follow = new Option<bool>("--follow", "-f") { Description = "Go on with new records as they come, until Ctrl-C" };
        var separator = Options.Text("--key-separator", "TEXT", "Print a record's key and TEXT before its value");
        var metadata = new Option<bool>("--show-metadata")
        {
            Description = "Print partition, offset and time before each record, with a tab after each",
        };
        var command = new CliCommand(
            "consume",
            "Print the records that are to be worked on, a line each; they are done then",
            new("One record, to look into it", "clusterlog subscription consume mails --limit 1"),
            new("Work of a script", "clusterlog subscription consume mails --follow | while read -r mail; do ./send \"$mail\"; done"))
        {
            subscription, limit, lease, follow, separator, metadata,
        };
        command.Details =
            "Records are done once their lines are written, and nobody else gets them. What a reader of the lines does with them is its "
            + "own matter: where that may fail, write a worker with a client.";
        command.SetAction((parse, cancellationToken) =>
        {
            var context = new CommandContext(host, parse);
            var layout = new RecordLayout(context.Format, parse.GetValue(separator), parse.GetValue(metadata));
            var options = new WorkerOptions { Lease = parse.GetValue(lease) };
            return new SubscriptionConsumeRun(context, layout, parse.GetValue(limit) ?? long.MaxValue, parse.GetValue(follow))
                .RunAsync(parse.GetRequiredValue(subscription), options, cancellationToken);
        });
        return command;
    }
}
