using System.CommandLine;
using System.Text;
using ClusterLog.Cli.Connection;
using ClusterLog.Cli.Terminal;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog get`: the latest record of a key.</summary>
internal static class GetCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var topic = TopicArgument.Existing(host);
        var key = new Argument<string>("KEY") { Description = "Record key", HelpName = "KEY" };
        var metadata = new Option<bool>("--show-metadata")
        {
            Description = "Print partition, offset and time before the value, with a tab after each",
        };
        var command = new CliCommand(
            "get",
            "Print the latest record of a key of a compacted topic",
            new("Print a key's value", "clusterlog get users alice"),
            new("In a script", "clusterlog get users alice --output json | jq .value"))
        {
            topic, key, metadata,
        };
        command.Details =
            "Requires a topic with cleanup=compact. The read reflects every write acknowledged before it began. A "
            + "missing or deleted key prints nothing and exits with 1 (KeyNotFound).";
        command.SetAction((parse, cancellationToken) => RunAsync(
            new CommandContext(host, parse),
            parse.GetRequiredValue(topic),
            parse.GetRequiredValue(key),
            parse.GetValue(metadata),
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        CommandContext context, string topic, string key, bool showMetadata, CancellationToken cancellationToken)
    {
        var cluster = context.Connect();
        try
        {
            var found = await cluster.GetAsync(topic, Encoding.UTF8.GetBytes(key), cancellationToken);
            if (found is not { } record)
            {
                await context.Console.Error.WriteLineAsync(
                    $"error: KeyNotFound: Topic {topic} has no record of key '{key}', or it was deleted.");
                return ExitCode.Failed;
            }

            var output = new OutputBuffer(context.Console.Output);
            using var writer = new RecordLayout(context.Format, KeySeparator: null, showMetadata).NewWriter(output);
            writer.Write(record);
            await output.FlushAsync(cancellationToken);
            return ExitCode.Success;
        }
        finally
        {
            await Closing.DisposeAsync(cluster, context.Time);
        }
    }
}
