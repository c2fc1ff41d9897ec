using System.CommandLine;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog produce`: a line is a record.</summary>
internal static class ProduceCommand
{
    private const string Details =
        "--format lines splits at LF and keeps every other byte, so that `consume` reproduces the input. It converts UTF-16 "
        + "that has a byte order mark, removes the mark from keys, and warns about CR.\n"
        + "--format text splits at LF, CRLF or CR, removes byte order marks and requires Unicode. It is the default with "
        + "--tombstone, --message-id-from and a schema.\n"
        + "--format json reads what `consume -o json` prints, including binary data, headers and timestamps.\n"
        + "--format raw splits at LF and converts nothing.\n\n"
        + "Invalid input or a failed delivery stops the command with exit code 1. A line that is too large for a record is "
        + "skipped, also with exit code 1. Ctrl-C flushes for up to 10 seconds and exits with 130.";

    private static readonly CommandExample[] Examples =
    [
        new("Send each line of a file", "clusterlog produce orders --file orders.jsonl"),
        new("Send one record with a key and a header", "echo active | clusterlog produce users --key alice --header source=crm"),
        new("Send tab-separated keys and values", @"clusterlog produce users --file users.tsv --format text --key-separator '\t'"),
        new("Encode JSON lines with the topic's schema", "clusterlog produce orders --file orders.jsonl --encode"),
        new("Delete a key from a compacted topic", "echo | clusterlog produce users --key alice --tombstone"),
        new("Copy a topic", "clusterlog consume orders -o json | clusterlog produce orders-copy --format json"),
        new("Deliver to workers in an hour", "echo order-7 | clusterlog produce reminders --deliver-after 1h"),
        new("Make an import safe to retry", "clusterlog produce orders --file orders.jsonl --message-id-from field:id"),
        new("Keep accepting input during an outage", "tail -F app.log | clusterlog produce logs --spool logs.spool"),
    ];

    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var topic = TopicArgument.Existing(host);
        var file = Options.Text("--file", "FILE", "Read from this file. Default: standard input ('-')");
        var records = new ProduceRecordOptions();
        var settings = new ProduceSettings();
        var spool = new SpoolSettings();
        var command = new CliCommand("produce", "Send records to a topic, one per line", Examples) { topic, file };
        command.Details = Details;
        records.All.Concat(settings.All).Concat(spool.All).ToList().ForEach(command.Options.Add);
        command.SetAction((parse, cancellationToken) =>
        {
            var request = records.ToRequest(parse, parse.GetRequiredValue(topic), settings);
            var (context, path) = (new CommandContext(host, parse), parse.GetValue(file));
            return spool.ToOptions(parse, request) is { } options
                ? new ProduceSpoolRun(context, request, path, options).RunAsync(cancellationToken)
                : new ProduceRun(context, request, path).RunAsync(cancellationToken);
        });
        return command;
    }
}
