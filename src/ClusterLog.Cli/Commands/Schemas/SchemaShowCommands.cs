using System.CommandLine;
using ClusterLog.Cli.Commands.Accounts;
using ClusterLog.Cli.Output;
using ClusterLog.Cli.Terminal;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog schema describe`, `get` and `diff`.</summary>
internal static class SchemaShowCommands
{
    public static Command Describe(CliHost host) => Show(
        host,
        new CliCommand(
            "describe",
            "Show a version with its id, references and schema",
            new("Show the latest version", "clusterlog schema describe orders-value"),
            new("Find the schema of a record", "clusterlog schema describe --id 7")),
        static (_, one) => DescriptionOf(one));

    public static Command Get(CliHost host) => Show(
        host,
        new CliCommand(
            "get",
            "Print only the text of a schema",
            new("Save the latest version", "clusterlog schema get orders-value > order.avsc"),
            new("Print an earlier version", "clusterlog schema get orders-value --version 1")),
        static (console, one) =>
            (console.IsOutputTerminal ? SchemaText.Pretty(one.Schema.Text) : one.Schema.Text.TrimEnd()) + "\n");

    public static Command Diff(CliHost host)
    {
        var subject = SchemaCommand.Subject();
        var from = Options.Integer("--from", "The old version. Default: the one before --to", 1);
        var to = Options.Integer("--to", "The new version. Default: the latest", 1);
        var command = new CliCommand(
            "diff",
            "Show the differences between two versions of a subject",
            new("Show the last change", "clusterlog schema diff orders-value"),
            new("Compare any two versions", "clusterlog schema diff orders-value --from 1 --to 4"))
        {
            subject, from, to,
        };
        return AccountRun.Bind(host, command, async run =>
        {
            var after = await ReadAsync(run, run.Parse.GetRequiredValue(subject), run.Parse.GetValue(to));
            var version = run.Parse.GetValue(from) ?? await FindPreviousAsync(run, after);
            var before = await ReadAsync(run, after.Subject, version);
            var changes = SchemaText.Changes(before.Schema, after.Schema);
            var lines = changes.Select(line => run.Context.Console.Palette.Paint(ToneOf(line), TextOf(line)) + "\n");
            return await run.WriteAsync(
                new SchemaDiffJson(after.Subject, before.Version, after.Version, changes.ConvertAll(TextOf)),
                changes.Count == 0
                    ? "No differences.\n"
                    : $"--- version {before.Version}\n+++ version {after.Version}\n{string.Concat(lines)}");
        });
    }

    private static Command Show(CliHost host, CliCommand command, Func<CliConsole, SubjectVersion, string> toText)
    {
        var subject = SchemaCommand.OptionalSubject("Subject name. Required without --id");
        var version = Options.Integer("--version", "The subject's version. Default: the latest", 1);
        var id = Options.Integer("--id", "Find the schema by its id instead", 1);
        command.Arguments.Add(subject);
        command.Options.Add(version);
        command.Options.Add(id);
        return AccountRun.Bind(host, command, async run =>
        {
            var found = (run.Parse.GetValue(subject), run.Parse.GetValue(version), run.Parse.GetValue(id)) switch
            {
                ({ } name, var number, null) => await ReadAsync(run, name, number),
                (null, null, { } known) => await run.Client.Admin.Schemas.GetByIdAsync(known, null, run.Cancel),
                _ => throw new UsageException("Give either SUBJECT, with or without --version, or --id."),
            };
            return await run.WriteAsync(SchemaJson.From(found), toText(run.Context.Console, found));
        });
    }

    // A version that is named by its number may be soft-deleted.
    private static Task<SubjectVersion> ReadAsync(AccountRun run, string subject, int? version) =>
        run.Client.Admin.Schemas.GetVersionAsync(
            subject, version ?? SubjectVersion.Latest, includeDeleted: version is not null, null, run.Cancel);

    private static async Task<int> FindPreviousAsync(AccountRun run, SubjectVersion next)
    {
        var query = new SchemaQuery { Subject = next.Subject };
        var versions = await run.Client.Admin.Schemas.ListAsync(query, run.Cancel);
        return (versions.LastOrDefault(one => one.Version < next.Version) ?? next).Version;
    }

    private static string DescriptionOf(SubjectVersion one)
    {
        string[] facts =
        [
            $"Subject    {one.Subject}",
            $"Version    {one.Version}{(one.IsDeleted ? " (deleted)" : "")}",
            $"Id         {one.Id}",
            $"GUID       {one.Guid}",
            $"Format     {SchemaWords.Of(one.Schema.Format)}",
            .. one.Schema.References.Select(static reference => $"Reference  {SchemaWords.OfReference(reference)}"),
        ];
        return $"{string.Join('\n', facts.Select(PrintableText.Escape))}\n\n{SchemaText.Pretty(one.Schema.Text)}\n";
    }

    private static string TextOf(DiffLine line) => line.Mark == '@' ? $"@@ {line.Text} @@" : line.Mark + line.Text;

    private static Tone ToneOf(DiffLine line) => line.Mark switch
    {
        '+' => Tone.Good,
        '-' => Tone.Bad,
        '@' => Tone.Dim,
        _ => Tone.Plain,
    };
}
