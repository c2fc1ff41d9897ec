using System.CommandLine;
using ClusterLog.Cli.Commands.Accounts;
using ClusterLog.Cli.Output;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog catalog`.</summary>
internal static class CatalogCommand
{
    public static Command Create(CliHost host)
    {
        var kind = Options.Text("--kind", "KIND", "List only entries of this kind");
        var command = new CliCommand(
            "catalog",
            "List exchanges, bindings, attachments and other catalog entries",
            new("List the clients attached to queues", "clusterlog catalog --kind clusterlog.attachment"),
            new("Everything, with values", "clusterlog catalog -o json")) { kind };
        return AccountRun.Bind(host, command, async run =>
        {
            var entries = await run.Client.Admin.Catalog.ListAsync(run.Parse.GetValue(kind), run.Cancel);
            return await run.ListAsync(
                new CatalogListJson([.. entries.Select(CatalogEntryJson.From)]),
                ["KIND", "RESOURCE", "NAME", "VERSION", "WRITER", "DETAILS"],
                entries.Select(RowOf));
        });
    }

    private static string[] RowOf(CatalogEntry entry)
    {
        var one = CatalogEntryJson.From(entry);
        var details = Describe(RouteDefinition.Of(entry));
        return [one.Kind, $"{one.ResourceType}:{one.Resource}", one.Name, $"{one.Version}", one.Writer, details];
    }

    // The names of these entries are hashes. An HTTP endpoint's URL is left out, because it can hold a token.
    private static string Describe(RouteDefinition? route) => route switch
    {
        BindingDefinition one =>
            $"to {(one.ToExchange ? "exchange" : "queue")} {one.Destination}, key '{one.RoutingKey}'"
            + string.Concat(one.ArgumentTable.Items.Select(static item => $", {item.Name}={item.ToText()}")),
        SnsSubscriptionDefinition { Queue: { } queue } => $"to queue {queue}",
        SnsSubscriptionDefinition one => $"to an {one.Protocol} endpoint",
        ExchangeDefinition one => $"type {one.Type}",
        _ => "",
    };
}
