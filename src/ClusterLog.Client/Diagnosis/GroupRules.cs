using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Diagnosis;

/// <summary>Finds consumer groups that are far behind, and their dead letters.</summary>
internal static class GroupRules
{
    public static IEnumerable<Finding> Check(ClusterFacts facts, TimeSpan stalledAfter)
    {
        var details = facts.Status.Brokers.Select(static broker => broker.Details).OfType<StatusDetails>().ToList();
        var mirrors = facts.FindMirrors();
        var groups = facts.Groups.ToLookup(static group => group.Group);
        var behind = details.SelectMany(static broker => broker.GroupLags)
            .Where(lag => lag.Records > 0 && lag.AgeMs >= stalledAfter.TotalMilliseconds)
            .Where(lag => !mirrors.Contains(lag.Topic))
            .OrderByDescending(static lag => lag.AgeMs)
            .DistinctBy(static lag => lag.Group);
        foreach (var lag in behind)
        {
            // The lags can be some seconds old, so a group may have been deleted since.
            if (groups[lag.Group].FirstOrDefault() is { } group)
            {
                yield return Describe(group, lag);
            }
        }

        var parts = details.SelectMany(static broker => broker.GroupLetters);
        foreach (var letters in parts.GroupBy(static part => part.Group))
        {
            var count = letters.Sum(static part => part.Count);
            if (count > 0)
            {
                var redrive = $"clusterlog dlq redrive --group {ShellWord.LastArgument(letters.Key)}";
                yield return QueueRules.DescribeLetters(
                    new(SubjectType.Group, letters.Key), $"Group {letters.Key}", count, redrive);
            }
        }
    }

    private static Finding Describe(ListedGroup group, StatusGroupLag lag)
    {
        var evidence = $"{HumanFormat.Count(lag.Records, "record")} of {lag.Topic} waiting, the oldest for "
            + HumanFormat.Duration(TimeSpan.FromMilliseconds(lag.AgeMs));
        if (group.IsPaused)
        {
            return Behind("group-paused", "is paused", "Resume it before retention deletes the records.", "resume");
        }

        if (group.Members == 0)
        {
            // Consumers that assign their own partitions are no members, so the group may be in use.
            const string Advice = "Start its consumers. Only if it is abandoned, run `clusterlog group delete`.";
            return Behind("group-unconsumed", "has no consumer", Advice, "describe");
        }

        return Behind(
            "group-behind",
            "is behind",
            "Find the members whose partitions lag. Restart those that hang, or add consumers.",
            "describe");

        Finding Behind(string code, string state, string advice, string verb) =>
            new(Severity.Warning, code, new(SubjectType.Group, group.Group), $"Group {group.Group} {state}", evidence)
            {
                Advice = advice,
                Command = $"clusterlog group {verb} {ShellWord.LastArgument(group.Group)}",
            };
    }
}
