using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Delivery;

/// <summary>Why records do not reach a consumer group. Pure.</summary>
internal sealed class GroupReasons(CommonFacts facts, ConsumerGroupDescription group, Explanation answer)
{
    private readonly string _name = ShellWord.LastArgument(group.Name);

    public void Explain()
    {
        CommonReasons.AddMissingRights(facts.MissingRights, answer);
        if (facts.Position is { } position)
        {
            ExplainRecord(position);
            return;
        }

        CommonReasons.AddNoLeader(group.Unanswered, answer);
        CommonReasons.AddOpenTransaction(facts, facts.Held ?? [], answer);
        CommonReasons.AddDeadLetters(facts, $"--group {_name}", answer);
        AddMissed();
        AddWaiting(group.Partitions.Where(HasUnprocessed).ToList());
        if (group.Partitions.Count == 0)
        {
            answer.Unchecked.Add("The group has no offset and no assignment in a topic that this login may describe.");
        }
    }

    private static bool HasUnprocessed(ConsumerGroupPartition partition) => partition.CommittedOffset is null
        ? partition.LatestOffset > partition.EarliestOffset
        : partition.Lag > 0;

    private void ExplainRecord(RecordPosition position)
    {
        if (!CommonReasons.IsWithinReach(facts, position, answer))
        {
            return;
        }

        var partition = Find(position.Partition);
        var earliest = facts.Find(position.Partition)?.EarliestOffset;
        if (facts.Letter is not null)
        {
            answer.Add(CommonReasons.DeadLetter(
                "The record failed, and became a dead letter.",
                CommonReasons.Describe(facts.Letter),
                $"--group {_name}"));
        }
        else if (position.Offset < partition?.CommittedOffset?.Value)
        {
            AddCommitted(position, partition);
        }
        else if (position.Offset < earliest?.Value)
        {
            answer.Add(CommonReasons.Deleted(
                "The record was deleted before the group committed it.",
                [$"{position.Partition} starts at offset {earliest}."],
                position.Topic));
        }
        else if (partition is not null)
        {
            AddWaiting([partition]);
        }
        else if (IsUnwanted(position.Topic))
        {
            var topics = group.Members.SelectMany(static member => member.Topics).Distinct();
            answer.Add(new(
                ReasonKind.NotSubscribed,
                $"No member subscribes to the topic {position.Topic}.",
                Wording.FirstOf(topics.Select(static topic => $"Members subscribe to {topic}.")),
                "Add the topic to the consumer's topics. To see the members:",
                $"clusterlog group describe {_name}"));
        }
        else
        {
            AddWaiting([new(position.Partition, null, null, earliest, null)]);
        }
    }

    private ConsumerGroupPartition? Find(TopicPartition id) =>
        group.Partitions.FirstOrDefault(partition => partition.Partition == id);

    private bool IsUnwanted(string topic) => group.Members.Count > 0
        && group.Members.All(member => member.Pattern.Length == 0 && !member.Topics.Contains(topic));

    private void AddCommitted(RecordPosition position, ConsumerGroupPartition partition)
    {
        string[] evidence = [Progress(partition)];
        const string Summary =
            "The group has committed past the record: it was processed, or the group began or was reset after it.";
        if (position.Offset < partition.EarliestOffset?.Value)
        {
            answer.Add(new(ReasonKind.Finished, Summary, evidence, "The record is deleted, and cannot be read again."));
            return;
        }

        answer.Add(new(
            ReasonKind.Finished,
            Summary,
            evidence,
            "To process it, and with it all later records of its partition again:",
            $"clusterlog group pause {_name}",
            $"clusterlog group reset {Wording.PartitionOptions(position)} --to {position.Offset} {_name}",
            $"clusterlog group resume {_name}"));
    }

    private void AddMissed()
    {
        var missed = group.Partitions.Where(static partition => partition.Missed > 0).ToList();
        if (missed.Count > 0)
        {
            var lines = missed.Select(static partition =>
                $"The group is at offset {partition.CommittedOffset} of {partition.Partition}, which now starts at "
                + $"{partition.EarliestOffset}.");
            answer.Add(CommonReasons.Deleted(
                "Records were deleted before the group committed them.",
                Wording.FirstOf(lines),
                missed[0].Partition.Topic));
        }
    }

    /// <param name="partitions">Those with records that the group has not committed.</param>
    private void AddWaiting(IReadOnlyList<ConsumerGroupPartition> partitions)
    {
        if (group.IsPaused)
        {
            answer.Add(new(
                ReasonKind.Paused,
                "Delivery is paused.",
                Wording.FirstOf(partitions.Select(Progress)),
                group.ResumeWarning is { } warning ? $"{warning} Then resume it:" : "Resume it:",
                $"clusterlog group resume {_name}"));
        }

        if (group.Members.Count == 0)
        {
            answer.Add(new(
                ReasonKind.NoConsumer,
                "The group has no members.",
                Wording.FirstOf(partitions.Select(Progress)),
                CommonReasons.StartConsumerAdvice,
                CommonReasons.ListDenialsCommand));
        }

        if (partitions.FirstOrDefault(static partition => partition.Wait is not null) is { Wait: { } wait } child)
        {
            var parent = Find(child.Partition with { Partition = wait.Parent });
            var next = parent?.CommittedOffset ?? parent?.EarliestOffset;
            answer.Add(CommonReasons.ParentPartition(child.Partition, wait, $"clusterlog why --group {_name}", next));
        }

        if (!group.IsPaused && group.Members.Count > 0)
        {
            AddAssignments([.. partitions.Where(static partition => partition.Wait is null)]);
        }
    }

    private void AddAssignments(List<ConsumerGroupPartition> partitions)
    {
        if (partitions.FindAll(static partition => partition.MemberId is null) is [_, ..] unassigned)
        {
            var cause = group.State == GroupState.Rebalancing
                ? "The group is rebalancing."
                : "No member may subscribe to their topic, or their assignor leaves them out.";
            answer.Add(new(
                ReasonKind.NoConsumer,
                "Partitions with records are assigned to no member.",
                [.. Wording.FirstOf(unassigned.Select(Progress)), cause],
                "To see the members and their topics:",
                $"clusterlog group describe {_name}"));
        }

        var assigned = partitions.Where(static partition => partition.MemberId is not null)
            .OrderByDescending(static partition => partition.TimeLag)
            .ToList();
        if (assigned.Count > 0)
        {
            answer.Add(new(
                ReasonKind.Backlog,
                "Members have the partitions, but have not committed these records yet.",
                Wording.FirstOf(assigned.Select(partition => $"{Progress(partition)} {Holder(partition)}")),
                "If an offset does not move, that member's handler hangs or keeps failing: see its log. To watch them:",
                $"clusterlog group describe {_name}"));
        }

        if (assigned.Exists(static partition => partition.CommittedOffset is null))
        {
            answer.Unchecked.Add(
                "Without a committed offset, each member chooses where it starts. One that starts at the latest offset "
                + "never gets the earlier records.");
        }
    }

    private string Progress(ConsumerGroupPartition partition)
    {
        if (partition is not { CommittedOffset: { } committed, CommittedAt: { } time })
        {
            return $"{partition.Partition} has no committed offset.";
        }

        var lag = partition.Lag is { } records ? $", with a lag of {Wording.Records(records)}" : "";
        return $"{partition.Partition} was committed at offset {committed} at {Wording.Time(time, facts.Now)}{lag}.";
    }

    private string Holder(ConsumerGroupPartition partition)
    {
        var member = group.Members.First(member => member.MemberId == partition.MemberId);
        return $"It is assigned to {member.ClientName} on {member.Host}.";
    }
}
