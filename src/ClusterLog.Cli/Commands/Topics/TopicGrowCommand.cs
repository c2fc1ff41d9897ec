using System.CommandLine;
using ClusterLog.Cli.Commands.Accounts;
using ClusterLog.Cli.Output;
using ClusterLog.Client;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary><c>clusterlog topic grow</c>.</summary>
internal static class TopicGrowCommand
{
    public static Command Create(CliHost host)
    {
        var topic = TopicArgument.Existing(host);
        var partitions = Options.Integer("--partitions", "New partition count: a multiple of the current one", 1);
        partitions.Required = true;
        var force = new Option<bool>("--force")
        {
            Description = "Grow even if that breaks an application, such as one of Kafka Streams",
        };
        var command = new CliCommand(
            "grow",
            "Add partitions without breaking key order",
            new("Go from 6 partitions to 12", "clusterlog topic grow orders --partitions 12"),
            new("See which partitions a group still waits for", "clusterlog group describe billing"))
        {
            topic, partitions, force,
        };
        command.Details = "Producers and consumers keep running. Records for the new partitions wait for about a "
            + "second. Native consumers, and subscriptions with order=key, finish a key's earlier records first. A "
            + "Kafka group does so if it has committed offsets, or has set consumer.parents.first. The first growth of "
            + "a compacted topic sets compaction.scope=topic, unless you have set that setting.";
        return AccountRun.Bind(host, command, run => RunAsync(
            run, run.Parse.GetRequiredValue(topic), run.Parse.GetValue(partitions) ?? 0, run.Parse.GetValue(force)));
    }

    private static async Task<int> RunAsync(AccountRun run, string topic, int partitions, bool force)
    {
        var progress = new ProgressLines(run.Context.Console.Error);
        await (force
            ? run.Client.Admin.ForceGrowTopicAsync(topic, partitions, progress, run.Cancel)
            : run.Client.Admin.GrowTopicAsync(topic, partitions, progress, run.Cancel));
        return await run.WriteAsync(
            new TopicResizedJson(topic, partitions, Replicas: null),
            $"Topic {topic} has {HumanFormat.Count(partitions, "partition")}.\n");
    }

    private sealed class ProgressLines(TextWriter output) : IProgress<TopicGrowth>
    {
        private TopicGrowth? _last;

        public void Report(TopicGrowth value)
        {
            if (value != _last && value.Open < value.Partitions)
            {
                output.WriteLine(
                    $"{value.Open} of {value.Partitions} partitions accept records so far. The others open when "
                    + "their parents have leaders, and producers use the new count.");
            }

            if (value.Open == value.Partitions && value.CompactionScope is { } scope)
            {
                output.WriteLine($"The topic has compaction.scope={scope}: " + (scope == "topic"
                    ? "a record in a new partition also replaces its key's records from before the growth."
                    : "moved keys keep their earlier records, and their tombstones stay. To remove them, set "
                        + "compaction.scope=topic."));
            }

            _last = value;
        }
    }
}
