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
        var limit = Options.Long("--limit", "Stop after N records", 1).WithAlias("--max");
        var lease = Options.DurationFromZero(
            "--lease", "Time until records are redelivered if this command is killed. Default: the subscription's lease", hoursMax: 12);
        var follow = new Option<bool>("--follow", "-f") { Description = "Wait for new records until Ctrl-C" };
        var separator = KeySeparatorOption.ForOutput();
        var metadata = new Option<bool>("--show-metadata")
        {
            Description = "Print partition, offset and time before each record, with a tab after each",
        };
        var decode = new DecodeOptions();
        var command = new CliCommand(
            "consume",
            "Print and acknowledge a subscription's records, one per line",
            new("Take one record", "clusterlog subscription consume mails --limit 1"),
            new("Feed a script", "clusterlog subscription consume mails --follow | while read -r mail; do ./send \"$mail\"; done"))
        {
            subscription, limit, lease, follow, separator, metadata, decode.Decode, decode.NoDecode,
        };
        command.Details =
            "A record is acknowledged as soon as its line is written, and is not delivered again. If processing can fail, "
            + "write a worker with a client library instead.";
        command.SetAction((parse, cancellationToken) =>
        {
            var context = new CommandContext(host, parse);
            var layout = new RecordLayout(
                context.Format, parse.GetValue(separator), parse.GetValue(metadata), decode.IsWanted(parse, context));
            var options = new WorkerOptions { Lease = parse.GetValue(lease) };
            return new SubscriptionConsumeRun(context, layout, parse.GetValue(limit) ?? long.MaxValue, parse.GetValue(follow))
                .RunAsync(parse.GetRequiredValue(subscription), options, cancellationToken);
        });
        return command;
    }
}
