using System.CommandLine;
using ClusterLog.Cli.Commands.Accounts;
using ClusterLog.Cli.Output;
using ClusterLog.Client;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog group pause|resume`.</summary>
internal static class GroupPauseCommands
{
    public static Command Pause(CliHost host)
    {
        var (group, anyName) = GroupArgument.Create(host);
        var command = new CliCommand(
            "pause",
            "Stop delivery to a group, without stopping its consumers",
            new("Stop delivery", "clusterlog group pause billing"),
            new("Print JSON", "clusterlog group pause billing -o json")) { group, anyName };
        command.Details = "Waits until the members have committed and released their partitions. After that, "
            + "`clusterlog group reset` works. Groups of Kafka Streams and Kafka Connect cannot be paused.";
        return AccountRun.Bind(host, command, async run =>
        {
            var name = run.Parse.GetRequiredValue(group);
            var isReleased = await run.Client.Admin.PauseGroupAsync(name, run.Cancel);
            var note = isReleased ? "" : " Some members have not released their partitions yet.";
            return await run.WriteAsync(
                new GroupPausedJson(name, IsPaused: true, isReleased),
                $"Paused group {PrintableText.Escape(name)}.{note}\n{await FindWarningAsync(run, name)}");
        });
    }

    public static Command Resume(CliHost host)
    {
        var (group, anyName) = GroupArgument.Create(host);
        var command = new CliCommand(
            "resume",
            "Resume delivery to a paused group, from its committed offsets",
            new("Deliver again", "clusterlog group resume billing"),
            new("Print JSON", "clusterlog group resume billing -o json")) { group, anyName };
        return AccountRun.Bind(host, command, async run =>
        {
            var name = run.Parse.GetRequiredValue(group);
            await run.Client.Admin.ResumeGroupAsync(name, run.Cancel);
            return await run.WriteAsync(
                new PausedJson(name, IsPaused: false), $"Resumed group {PrintableText.Escape(name)}.\n");
        });
    }

    private static async Task<string> FindWarningAsync(AccountRun run, string name)
    {
        try
        {
            var group = await run.Client.Admin.DescribeGroupAsync(name, run.Cancel);
            return group.ResumeWarning is { } warning ? warning + "\n" : "";
        }
        catch (ClusterLogException)
        {
            // The group is paused; only this advice is missing.
            return "";
        }
    }
}
