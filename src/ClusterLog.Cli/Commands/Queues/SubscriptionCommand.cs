using System.CommandLine;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog subscription`: the group of commands about subscriptions.</summary>
internal static class SubscriptionCommand
{
    /// <summary>Builds the group.</summary>
    public static Command Create(CliHost host)
    {
        var group = CreateGroup(host);
        Array.ForEach(SharedWithQueues(host), group.Add);
        return group;
    }

    public static Command[] SharedWithQueues(CliHost host) =>
    [
        SubscriptionDescribeCommand.Create(host),
        SubscriptionConsumeCommand.Create(host),
        SubscriptionPeekCommand.Create(host),
        SubscriptionTraceCommand.Create(host),
        SubscriptionSeekCommand.Create(host),
        PendingCommands.Consumers(host),
        PendingCommands.Pending(host),
        PendingCommands.Claim(host),
        PendingCommands.Ack(host),
        PendingCommands.DeleteConsumer(host),
        SubscriptionAlterCommand.Create(host),
    ];

    private static CliCommand CreateGroup(CliHost host) => new(
        "subscription",
        "Manage subscriptions, which deliver a topic's records as a work queue",
        new("Create a work queue", "clusterlog subscription create mails --topic orders"),
        new("Show its backlog", "clusterlog subscription describe mails"))
    {
        SubscriptionCreateCommand.Create(host),
        SubscriptionListCommand.Create(host),
        SubscriptionPauseCommands.Pause(host, "subscription"),
        SubscriptionPauseCommands.Resume(host, "subscription"),
        SubscriptionDeleteCommand.Create(host),
    };
}
