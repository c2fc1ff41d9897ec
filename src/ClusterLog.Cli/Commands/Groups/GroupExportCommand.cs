using System.CommandLine;
using ClusterLog.Cli.Records;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog group export`: a group's offsets, a line each.</summary>
internal static class GroupExportCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var (group, anyName) = GroupArgument.Create(host);
        var file = Options.Text("--file", "FILE", "Write to this file. Default: standard output ('-')");
        var command = new CliCommand(
            "export",
            "Export a group's offsets for `group import`",
            new("Save offsets before a change", "clusterlog group export billing --file billing.jsonl"),
            new(
                "Copy offsets to another group",
                "clusterlog group export billing | clusterlog group import billing-test"))
        {
            group, file, anyName,
        };
        command.Details =
            "Writes one JSON object per partition, regardless of --output: topic, topicId, partition, offset (the "
            + "first unprocessed one), time (that record's timestamp, 'latest' if there is none yet, null if "
            + "unreadable) and metadata (committed with the offset). A file is written only on success.";
        command.SetAction((parse, cancellationToken) => RunAsync(
            new CommandContext(host, parse), parse.GetRequiredValue(group), parse.GetValue(file), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        CommandContext context, string name, string? file, CancellationToken cancellationToken)
    {
        await using var cluster = context.Connect();
        var group = await cluster.DescribeGroupAsync(name, cancellationToken);
        var text = OffsetLines.Write(group);
        if (file is null or "-")
        {
            context.Names.IsVerbatim = true;
            await context.Console.WriteAsync(text, cancellationToken);
        }
        else
        {
            await File.WriteAllTextAsync(HomePath.Expand(file), text, cancellationToken);
        }

        context.WarnUnanswered(group.Unanswered);
        if (text.Length == 0)
        {
            await context.Console.Error.WriteLineAsync($"Group {name} has committed no offsets.");
        }

        return ExitCode.Success;
    }
}
