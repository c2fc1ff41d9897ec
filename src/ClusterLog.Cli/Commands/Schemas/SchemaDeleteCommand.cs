using System.CommandLine;
using ClusterLog.Cli.Commands.Accounts;
using ClusterLog.Cli.Output;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog schema delete`.</summary>
internal static class SchemaDeleteCommand
{
    public static Command Create(CliHost host)
    {
        var subject = SchemaCommand.Subject();
        var version = Options.Integer("--version", "Delete only this version", 1);
        var permanent = new Option<bool>("--permanent")
        {
            Description = "Remove what is already soft-deleted. Records that use it may become unreadable",
        };
        var (yes, ifExists) = (Confirmation.Option(), Existence.IfExists("subject or version"));
        var command = new CliCommand(
            "delete",
            "Delete a subject or one of its versions",
            new("Withdraw a version", "clusterlog schema delete orders-value --version 3"),
            new("Remove a soft-deleted subject", "clusterlog schema delete orders-value --permanent --yes"))
        {
            subject, version, permanent, yes, ifExists,
        };
        command.Details = "Deletion is soft by default: the versions are hidden, and their records stay readable.";
        return AccountRun.Bind(host, command, async run =>
        {
            var (name, number) = (run.Parse.GetRequiredValue(subject), run.Parse.GetValue(version));
            var isPermanent = run.Parse.GetValue(permanent);
            var what = $"{(number is null ? "subject" : $"version {number} of")} '{PrintableText.Escape(name)}'";
            var how = isPermanent ? " permanently" : "";
            if (!await run.ConfirmDeleteAsync(yes, what + how))
            {
                return ExitCode.Failed;
            }

            var deleted = await DeleteAsync(run, name, number, isPermanent, run.Parse.GetValue(ifExists));
            return await run.WriteAsync(
                new SchemaDeletedJson(name, deleted, isPermanent),
                deleted.Count > 0 ? $"Deleted {what}{how}.\n" : $"There is no {what}.\n");
        });
    }

    private static async Task<IReadOnlyList<int>> DeleteAsync(
        AccountRun run, string subject, int? version, bool isPermanent, bool mayBeMissing)
    {
        var schemas = run.Client.Admin.Schemas;
        try
        {
            return version is { } number
                ? [await schemas.DeleteVersionAsync(subject, number, isPermanent, run.Cancel)]
                : await schemas.DeleteSubjectAsync(subject, isPermanent, run.Cancel);
        }
        catch (ClusterLogException error) when (mayBeMissing && error.Code is ErrorCode.UnknownSubject
            or ErrorCode.UnknownSchemaVersion or ErrorCode.SubjectSoftDeleted or ErrorCode.SchemaVersionSoftDeleted)
        {
            return [];
        }
    }
}
