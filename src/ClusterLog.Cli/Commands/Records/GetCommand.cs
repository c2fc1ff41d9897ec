using System.CommandLine;
using System.Text;
using ClusterLog.Cli.Connection;
using ClusterLog.Client;
using ClusterLog.Client.Administration;
using ClusterLog.Protocol;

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
        var (decode, encode) = (new DecodeOptions(), new EncodeOptions());
        var command = new CliCommand(
            "get",
            "Print the latest record of a key of a compacted topic",
            new("Print a key's value", "clusterlog get users alice"),
            new("In a script", "clusterlog get users alice --output json | jq .value"))
        {
            topic, key, metadata, decode.Decode, decode.NoDecode,
        };
        foreach (var option in encode.OfKeys)
        {
            command.Add(option);
        }

        command.Details =
            "Requires a topic with cleanup=compact. The read reflects every write acknowledged before it began. A "
            + "missing or deleted key prints nothing and exits with 1 (KeyNotFound).";
        command.SetAction((parse, cancellationToken) =>
        {
            var context = new CommandContext(host, parse);
            var layout = new RecordLayout(
                context.Format, KeySeparator: null, parse.GetValue(metadata), decode.IsWanted(parse, context));
            var name = parse.GetRequiredValue(topic);
            return RunAsync(
                context, name, parse.GetRequiredValue(key), encode.Key(parse, name), layout, cancellationToken);
        });
        return command;
    }

    private static async Task<int> RunAsync(
        CommandContext context,
        string topic,
        string key,
        SchemaChoice? schema,
        RecordLayout layout,
        CancellationToken cancellationToken)
    {
        var cluster = context.Connect();
        try
        {
            ProducerRecord[] wanted = [new(topic) { Key = Encoding.UTF8.GetBytes(key) }];
            if (schema is not null)
            {
                var encoder = await RecordEncoder.OpenAsync(cluster.Schemas, schema, value: null, cancellationToken);
                if (await encoder.EncodeAsync(wanted, cancellationToken) is var (_, reason))
                {
                    throw new ClusterLogException(ErrorCode.InvalidArgument, reason);
                }
            }

            var found = await cluster.GetAsync(topic, wanted[0].Key!.Value, cancellationToken);
            if (found is not { } record)
            {
                await context.Console.Error.WriteLineAsync(
                    $"error: KeyNotFound: Topic {topic} has no record of key '{key}', or it was deleted.");
                return ExitCode.Failed;
            }

            using var output = layout.Open(context, cluster);
            output.Write(record);
            await output.FlushAsync(cancellationToken);
            return ExitCode.Success;
        }
        finally
        {
            await Closing.DisposeAsync(cluster, context.Time);
        }
    }
}
