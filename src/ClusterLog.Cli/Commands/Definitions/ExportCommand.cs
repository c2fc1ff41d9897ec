using System.CommandLine;
using System.Text.Encodings.Web;
using System.Text.Json;
using ClusterLog.Client.Provisioning.Declarations;
using ClusterLog.Client.Provisioning.Exporting;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary><c>clusterlog export</c>.</summary>
internal static class ExportCommand
{
    private static readonly JsonSerializerOptions Indented =
        new() { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static Command Create(CliHost host)
    {
        var only = new Option<string[]>("--only")
        {
            Description = $"Export only these sections, separated by commas: {string.Join(", ", Sections.All)}",
            HelpName = "SECTIONS",
        };
        var prefix = new Option<string>("--prefix")
        {
            Description = "Export only names that start with this",
            HelpName = "TEXT",
        };
        var command = new CliCommand(
            "export",
            "Print the cluster's set-up as a file for `apply`",
            new("Save everything as YAML", "clusterlog export > cluster.yaml"),
            new("Print one team's topics as JSON", "clusterlog export --only topics --prefix shop. -o json"))
        {
            only, prefix,
        };
        command.Details = "It has topics, queues, routes, roles, ACLs and quotas, but no records, passwords or keys.";
        command.SetAction(async (parse, cancellationToken) =>
        {
            var sections = parse.GetValue(only) is [_, ..] given ? ReadSections(given) : Sections.All;
            var context = new CommandContext(host, parse);
            await using var client = context.CreateClient();
            var exporter = new Exporter(client.Admin, parse.GetValue(prefix) ?? string.Empty);
            var document = await exporter.ExportAsync(sections, cancellationToken);
            exporter.Warnings.ForEach(context.Warn);

            // Where the document has a stored name, `apply` needs that one.
            context.Names.IsVerbatim = true;
            var isJson = context.Format == OutputFormat.Json;
            var text = isJson ? document.ToJsonString(Indented) + "\n" : YamlWriter.Write(document);
            await context.Console.WriteAsync(text, cancellationToken);
            return ExitCode.Success;
        });
        return command;
    }

    private static string[] ReadSections(string[] given) =>
    [
        .. from list in given
           from name in list.Split(',', StringSplitOptions.TrimEntries)
           select Array.Find(Sections.All, one => one.Equals(name.Replace("-", ""), StringComparison.OrdinalIgnoreCase))
               ?? throw new UsageException(
                   $"--only takes {string.Join(", ", Sections.All)}; found '{PrintableText.Shorten(name)}'."),
    ];
}
