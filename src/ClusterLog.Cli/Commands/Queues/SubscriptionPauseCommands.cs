using System.CommandLine;
using ClusterLog.Cli.Commands.Accounts;
using ClusterLog.Cli.Output;

namespace ClusterLog.Cli.Commands;

/// <summary>`pause` and `resume` of `clusterlog subscription` and `clusterlog queue`.</summary>
internal static class SubscriptionPauseCommands
{
    /// <param name="noun">The parent command: "subscription" or "queue".</param>
    public static Command Pause(CliHost host, string noun)
    {
        var name = SubscriptionArgument.Existing(host);
        var command = new CliCommand(
            "pause",
            $"Stop a {noun}'s delivery through every protocol",
            new("Stop delivery", $"clusterlog {noun} pause mails"),
            new("Print JSON", $"clusterlog {noun} pause mails -o json")) { name };
        command.Details = "Receivers see an empty queue. Producing continues, and records in flight can still be "
            + "settled. Record expiry, retention and depth limits still apply.";
        return AccountRun.Bind(host, command, async run =>
        {
            var stored = run.Parse.GetRequiredValue(name);
            await run.Client.Admin.PauseSubscriptionAsync(stored, run.Cancel);
            return await run.WriteAsync(new PausedJson(stored, IsPaused: true), $"Paused {noun} {stored}.\n");
        });
    }

    /// <inheritdoc cref="Pause"/>
    public static Command Resume(CliHost host, string noun)
    {
        var name = SubscriptionArgument.Existing(host);
        var command = new CliCommand(
            "resume",
            $"Resume a paused {noun}'s delivery",
            new("Deliver again", $"clusterlog {noun} resume mails"),
            new("Print JSON", $"clusterlog {noun} resume mails -o json")) { name };
        return AccountRun.Bind(host, command, async run =>
        {
            var stored = run.Parse.GetRequiredValue(name);
            await run.Client.Admin.ResumeSubscriptionAsync(stored, run.Cancel);
            return await run.WriteAsync(new PausedJson(stored, IsPaused: false), $"Resumed {noun} {stored}.\n");
        });
    }
}
