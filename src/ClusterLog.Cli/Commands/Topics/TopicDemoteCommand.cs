using System.CommandLine;
using ClusterLog.Cli.Commands.Accounts;
using ClusterLog.Cli.Output;

namespace ClusterLog.Cli.Commands;

/// <summary><c>clusterlog topic demote</c>.</summary>
internal static class TopicDemoteCommand
{
    public static Command Create(CliHost host)
    {
        var topics = TopicArgument.Several(host);
        var reason = Options.Text("--reason", "TEXT", "Tell refused clients this");
        var undo = new Option<bool>("--undo") { Description = "Make the topics writable again" };
        var command = new CliCommand(
            "demote",
            "Make topics read-only, because another site has taken them over",
            new("Fence two topics", "clusterlog topic demote orders payments --reason 'moved to west'"),
            new("Admit producers again", "clusterlog topic demote orders --undo"))
        {
            topics, reason, undo, VirtualHostOption.Create(),
        };
        command.Details = "A demoted topic refuses writes, its queues deliver nothing, and its records do not expire.";
        return AccountRun.Bind(host, command, run => RunAsync(
            run, run.Parse.GetRequiredValue(topics), run.Parse.GetValue(reason), run.Parse.GetValue(undo)));
    }

    private static async Task<int> RunAsync(AccountRun run, string[] topics, string? reason, bool undoes)
    {
        if (undoes && reason is not null)
        {
            throw new UsageException("Give either --reason or --undo.");
        }

        // A misspelled name changes nothing.
        foreach (var topic in topics)
        {
            await run.Client.Access.Metadata.GetCurrentTopicAsync(topic, run.Cancel);
        }

        foreach (var topic in topics)
        {
            await (undoes
                ? run.Client.Admin.UndoDemotionAsync(topic, run.Cancel)
                : run.Client.Admin.DemoteTopicAsync(topic, reason, run.Cancel));
        }

        var lines = topics.Select(topic => undoes ? $"Topic {topic} is writable.\n" : $"Demoted topic {topic}.\n");
        return await run.WriteAsync(new TopicsDemotedJson(topics, !undoes), string.Concat(lines));
    }
}
