using ClusterLog.Checking.Histories;

namespace ClusterLog.Chaos.Judging;

/// <summary>What the consumer group promises while its members come and go.</summary>
internal static class GroupCheck
{
    public static IEnumerable<CheckResult> Run(RunHistory history) => history.Partitions.Values
        .SelectMany(static partition => partition.Handled).Select(static run => run.KafkaGroup).Append(null)
        .Distinct().Order(StringComparer.Ordinal).SelectMany(group => Run(history, group));

    private static CheckResult[] Run(RunHistory history, string? kafkaGroup)
    {
        var title = kafkaGroup is null ? "Group" : $"Kafka {kafkaGroup}";
        var partitions = history.Partitions.ToDictionary(static one => one.Key, one => new GroupPartition(
            one.Value.Handled.FindAll(run => run.KafkaGroup == kafkaGroup),
            one.Value.Commits.FindAll(commit => commit.KafkaGroup == kafkaGroup),
            one.Value.End));
        var (missed, shared, forgotten) = (new Findings(), new Findings(), new Findings());
        foreach (var (name, partition) in partitions)
        {
            FindMissed(name, partition, missed);
            FindShared(name, partition, shared);
            FindForgotten(name, partition, forgotten);
        }

        GroupRun[] runs = [.. partitions.Values.SelectMany(static partition => partition.Handled)];
        var members = runs.Select(static run => run.Member).Distinct().Count();
        var grants = partitions.Values.Sum(static partition => partition.Handled.DistinctBy(static run => run.Epoch).Count());
        var commits = partitions.Values.Sum(static partition => partition.Commits.Count);

        // Kafka clients do not expose epochs.
        CheckResult[] ownership = kafkaGroup is null
            ? [shared.Conclude("Group: one owner", "No two members have a partition under one epoch.", $"{grants:N0} grants", grants)]
            : [];
        return
        [
            missed.Conclude(
                $"{title}: at least once",
                "Every record is processed by a member of the group.",
                $"{runs.Sum(static run => run.Next - run.From):N0} records, {members:N0} members",
                runs.Length),
            .. ownership,
            forgotten.Conclude(
                $"{title}: commits",
                "Whoever gets a partition begins no earlier than what was committed before.",
                $"{commits:N0} commits",
                commits),
        ];
    }

    private static void FindMissed(string name, GroupPartition partition, Findings findings)
    {
        long next = 0;
        foreach (var run in partition.Handled.OrderBy(static run => run.From).Append(new GroupRun(0, 0, partition.End, partition.End)))
        {
            if (run.From > next)
            {
                findings.Add($"{name}: nobody processed offsets {next} to {run.From - 1}");
            }

            next = Math.Max(next, run.Next);
        }
    }

    private static void FindShared(string name, GroupPartition partition, Findings findings)
    {
        foreach (var grant in partition.Handled.GroupBy(static run => run.Epoch))
        {
            long[] members = [.. grant.Select(static run => run.Member).Distinct()];
            if (members.Length > 1)
            {
                findings.Add($"{name}: members {string.Join(" and ", members)} had it under epoch {grant.Key}");
            }
        }
    }

    private static void FindForgotten(string name, GroupPartition partition, Findings findings)
    {
        GroupCommit[] commits = [.. partition.Commits.Where(static commit => commit.Outcome == Outcome.Ok)];
        foreach (var grant in partition.Handled.GroupBy(static run => run.Epoch))
        {
            var first = grant.MinBy(static run => run.From)!;
            var last = commits.Where(commit => commit.Epoch < first.Epoch).MaxBy(static commit => commit.Next);
            if (first.From < last?.Next && !MayBeOverwritten(last, first.From, partition))
            {
                findings.Add(
                    $"{name}: member {first.Member} began at offset {first.From} under epoch {first.Epoch}, though member {last.Member} had committed {last.Next} under epoch {last.Epoch}");
            }
        }
    }

    /// <summary>
    /// Kafka's commits have no sequence numbers. One that its member gave up on can still be on its way, on an earlier
    /// connection, and then replaces that member's later one.
    /// </summary>
    private static bool MayBeOverwritten(GroupCommit commit, long offset, GroupPartition partition) =>
        commit.KafkaGroup is not null
        && partition.Commits.Exists(
            late => late.Outcome == Outcome.Unknown && late.Member == commit.Member && late.Next == offset);

    private sealed record GroupPartition(List<GroupRun> Handled, List<GroupCommit> Commits, long End);
}
