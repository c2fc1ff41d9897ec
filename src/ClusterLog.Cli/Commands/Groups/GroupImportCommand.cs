using System.CommandLine;
using ClusterLog.Cli.Records;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog group import`: sets the offsets that `group export` wrote.</summary>
internal static class GroupImportCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var (group, anyName) = GroupArgument.Create(host);
        var file = Options.Text("--file", "FILE", "Read from this file. Default: standard input ('-')");
        var byTime = new Option<bool>("--by-time")
        {
            Description = "Use each entry's time instead of its offset, for a copy of a topic with different offsets",
        };
        var ignoreIds = new Option<bool>("--ignore-topic-ids")
        {
            Description = "Accept offsets exported from another topic or before a recovery, if they are still valid",
        };
        var dryRun = GroupResetCommand.DryRun();
        var command = new CliCommand(
            "import",
            "Import offsets written by `group export`",
            new("Restore saved offsets", "clusterlog group import billing --file billing.jsonl"),
            new("Move a group to another cluster", "clusterlog group import billing --file billing.jsonl --by-time --bootstrap new:9400"),
            new("Check the file without changing anything", "clusterlog group import billing --file billing.jsonl --dry-run"))
        {
            group, file, byTime, ignoreIds, dryRun, anyName,
        };
        command.Details =
            "Reads JSON objects with topic, partition and offset: one per line, pretty-printed or in an array, in UTF-8 or UTF-16.\n\n"
            + "Creates the group if necessary; an existing group must be paused or have no members. "
            + "Partitions that are not in the file keep "
            + "their offsets. Nothing changes if a partition does not exist or an offset is out of range. With --by-time, each "
            + "partition resumes at its first record at or after the time, so records with that timestamp may be processed twice.";
        command.SetAction((parse, cancellationToken) => RunAsync(
            new CommandContext(host, parse),
            parse.GetRequiredValue(group),
            parse.GetValue(file),
            parse.GetValue(byTime),
            parse.GetValue(ignoreIds),
            parse.GetValue(dryRun),
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        CommandContext context, string name, string? file, bool byTime, bool ignoreIds, bool dryRun, CancellationToken cancellationToken)
    {
        using var input = InputFile.Open(file, context.Console);
        var positions = await OffsetLines.ReadAsync(input.Stream, byTime, cancellationToken);
        if (byTime || ignoreIds)
        {
            positions = [.. positions.Select(static position => position with { TopicId = Guid.Empty, ClusterId = 0 })];
        }

        await using var cluster = context.Connect();
        var changes = await cluster.SetGroupOffsetsAsync(name, positions, dryRun, cancellationToken);
        return await GroupResetCommand.ShowAsync(context, name, changes, cancellationToken);
    }
}
