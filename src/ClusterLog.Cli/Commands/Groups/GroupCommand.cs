using System.CommandLine;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog group`: the group of commands about consumer groups.</summary>
internal static class GroupCommand
{
    /// <summary>Builds the group.</summary>
    public static Command Create(CliHost host) => new CliCommand(
        "group",
        "Inspect consumer groups and manage their offsets",
        new("Show a group's lag", "clusterlog group describe billing"),
        new("Process the last hour again", "clusterlog group reset billing --topic orders --to -1h"))
    {
        GroupListCommand.Create(host),
        GroupDescribeCommand.Create(host),
        GroupPauseCommands.Pause(host),
        GroupPauseCommands.Resume(host),
        GroupResetCommand.Create(host),
        GroupExportCommand.Create(host),
        GroupImportCommand.Create(host),
        GroupDeleteCommand.Create(host),
    };
}
