using System.CommandLine;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog topic`: the group of commands about topics.</summary>
internal static class TopicCommand
{
    /// <summary>Builds the group.</summary>
    public static Command Create(CliHost host) => new CliCommand(
        "topic",
        "Create, list, describe, alter and delete topics",
        new("Create 6 partitions with 3 replicas each", "clusterlog topic create orders --partitions 6 --replicas 3"),
        new("List the topics", "clusterlog topic list"))
    {
        TopicCreateCommand.Create(host),
        TopicListCommand.Create(host),
        TopicDescribeCommand.Create(host),
        TopicAlterCommand.Create(host),
        TopicGrowCommand.Create(host),
        TopicTrimCommand.CreateTrim(host),
        TopicTrimCommand.CreatePurge(host),
        TopicDemoteCommand.Create(host),
        TopicDeleteCommand.Create(host),
    };
}
