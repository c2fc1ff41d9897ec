using System.CommandLine;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog dlq`: the group of commands about dead letters.</summary>
internal static class DeadLetterCommand
{
    /// <summary>Builds the group.</summary>
    public static Command Create(CliHost host) => new CliCommand(
        "dlq",
        "Inspect, redrive and purge the dead letters of subscriptions and groups",
        new("Show failed records", "clusterlog dlq peek mails"),
        new("Retry them", "clusterlog dlq redrive mails"))
    {
        DeadLetterListCommand.Create(host),
        DeadLetterPeekCommand.Create(host),
        SingleLetterCommands.CreateShow(host),
        SingleLetterCommands.CreateEdit(host),
        DeadLetterRedriveCommand.Create(host),
        RedriveJobCommands.CreateList(host),
        RedriveJobCommands.CreateCancel(host),
        DeadLetterPurgeCommand.Create(host),
    };
}
