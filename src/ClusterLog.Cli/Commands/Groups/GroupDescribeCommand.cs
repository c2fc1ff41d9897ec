using System.CommandLine;
using ClusterLog.Cli.Output;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog group describe`.</summary>
internal static class GroupDescribeCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var (group, anyName) = GroupArgument.Create(host);
        var command = new CliCommand(
            "describe",
            "Show a group's members, offsets and lag",
            new("Print a table", "clusterlog group describe billing"),
            new("Print the total lag", "clusterlog group describe billing -o json | jq .lag"))
        {
            group, anyName,
        };
        command.Details =
            "COMMITTED is the first unprocessed offset, and LATEST the end of the partition. LAG counts "
            + "unprocessed records (an upper bound in compacted topics). BEHIND is the age of the oldest one, by its "
            + "timestamp. '-' means no committed offset, and '?' means unavailable.";
        command.SetAction((parse, cancellationToken) =>
            RunAsync(new CommandContext(host, parse), parse.GetRequiredValue(group), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(CommandContext context, string name, CancellationToken cancellationToken)
    {
        await using var cluster = context.Connect();
        var group = await cluster.DescribeGroupAsync(name, cancellationToken);
        var text = context.Format == OutputFormat.Json
            ? CliJson.Write(ConsumerGroupJson.From(group))
            : ConsumerGroupText.Describe(group, context.Console.Palette);
        await context.Console.WriteAsync(text, cancellationToken);
        context.WarnUnanswered(group.Unanswered);
        return ExitCode.Success;
    }
}
