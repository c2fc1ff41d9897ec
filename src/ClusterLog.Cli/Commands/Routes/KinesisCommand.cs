using System.CommandLine;
using ClusterLog.Cli.Commands.Accounts;
using ClusterLog.Cli.Output;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Cli.Commands.Routes;

/// <summary>`clusterlog kinesis list`.</summary>
internal static class KinesisCommand
{
    private static readonly CommandExample Table = new("Print a table", "clusterlog kinesis list");

    private static readonly CommandExample Json =
        new("Print JSON, with the consumers' tags", "clusterlog kinesis list -o json");

    public static Command Create(CliHost host) =>
        new CliCommand("kinesis", "Show Kinesis streams and their consumers", Table, Json) { List(host) };

    private static Command List(CliHost host)
    {
        var command = new CliCommand("list", "List Kinesis streams with their consumers and tags", Table, Json)
        {
            Details = "Every topic is a stream. This lists those that a Kinesis client has created, changed or "
                + "registered a consumer for. Manage them with `clusterlog topic` or an AWS client.",
        };
        return AccountRun.Bind(host, command, async run =>
        {
            var catalog = run.Client.Admin.Catalog;
            var entries = (await catalog.ListAsync(KinesisDefinition.StreamKind, run.Cancel))
                .Concat(await catalog.ListAsync(KinesisDefinition.ConsumerKind, run.Cancel));
            var streams = entries.Select(KinesisDefinition.Of).OfType<KinesisDefinition>()
                .GroupBy(static one => one.Stream)
                .OrderBy(static group => group.Key, StringComparer.Ordinal)
                .Select(KinesisStreamJson.From)
                .ToList();
            return await run.ListAsync(
                new KinesisStreamListJson(streams), ["STREAM", "CONSUMERS", "TAGS"], streams.Select(ToRow));
        });
    }

    private static string[] ToRow(KinesisStreamJson stream) =>
    [
        stream.Name,
        stream.Consumers.Count > 0 ? string.Join(", ", stream.Consumers.Select(static one => one.Name)) : "-",
        RouteRun.Pairs(stream.Tags),
    ];
}
