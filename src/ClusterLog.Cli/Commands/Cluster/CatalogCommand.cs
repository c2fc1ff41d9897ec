using System.CommandLine;
using ClusterLog.Cli.Commands.Accounts;
using ClusterLog.Cli.Output;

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
            var entries = (await run.Client.Admin.Catalog.ListAsync(run.Parse.GetValue(kind), run.Cancel)).Select(CatalogEntryJson.From).ToList();
            return await run.ListAsync(
                new CatalogListJson(entries),
                ["KIND", "RESOURCE", "NAME", "VERSION", "WRITER"],
                entries.Select(static one => new[] { one.Kind, $"{one.ResourceType}:{one.Resource}", one.Name, $"{one.Version}", one.Writer }));
        });
    }
}
