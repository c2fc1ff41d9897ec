using System.CommandLine;
using ClusterLog.Cli.Commands.Accounts;
using ClusterLog.Cli.Output;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog schema list` and `versions`.</summary>
internal static class SchemaListCommands
{
    public static Command List(CliHost host)
    {
        var prefix = Options.Text("--prefix", "TEXT", "List only subjects that start with this");
        var deleted = new Option<bool>("--deleted") { Description = "Include soft-deleted subjects" };
        var command = new CliCommand(
            "list",
            "List subjects with their latest versions",
            new("Print a table", "clusterlog schema list"),
            new("Find a topic's subjects", "clusterlog schema list --prefix orders-"))
        {
            prefix, deleted,
        };
        return AccountRun.Bind(host, command, run =>
            PrintAsync(run, new() { SubjectPrefix = run.Parse.GetValue(prefix) ?? "", LatestOnly = true }, deleted));
    }

    public static Command Versions(CliHost host)
    {
        var subject = SchemaCommand.Subject();
        var deleted = new Option<bool>("--deleted") { Description = "Include soft-deleted versions" };
        var command = new CliCommand(
            "versions",
            "List a subject's versions",
            new("Print a table", "clusterlog schema versions orders-value"),
            new("Print JSON", "clusterlog schema versions orders-value -o json"))
        {
            subject, deleted,
        };
        return AccountRun.Bind(host, command, run =>
            PrintAsync(run, new() { Subject = run.Parse.GetRequiredValue(subject) }, deleted));
    }

    private static async Task<int> PrintAsync(AccountRun run, SchemaQuery query, Option<bool> deleted)
    {
        query = query with { Deleted = run.Parse.GetValue(deleted) ? DeletedSchemas.Include : DeletedSchemas.Exclude };
        var found = await run.Client.Admin.Schemas.ListAsync(query, run.Cancel);
        var json = new SchemaListJson([.. found.Select(SchemaVersionJson.From)]);
        var rows = json.Schemas.Select(static one => new[]
        {
            one.Subject, $"{one.Version}", $"{one.Id}", one.Format, one.IsDeleted ? "deleted" : "active",
        });
        return found.Count == 0
            ? await run.WriteAsync(json, "No subjects.\n")
            : await run.ListAsync(json, ["SUBJECT", ">VERSION", ">ID", "FORMAT", "STATE"], rows);
    }
}
