using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.State.Groups.Growth;

/// <summary>A group's offsets and assignments in one grown topic. Valid for one turn of the shard.</summary>
internal sealed class GroupProgress
{
    private readonly GroupTopic? _known;

    public GroupProgress(ConsumerGroup group, TopicInfo topic)
    {
        Group = group;
        Topic = topic;
        KeepsOrder = AwaitedParents.AreHonoredBy(group);
        if (group.Topics.TryGetValue(topic.Name, out var known) && known.CreatedAt == (long)topic.CreatedAt.Value)
        {
            _known = known;
        }

        foreach (var member in group.Members.Values)
        {
            var assigned = group.Classic is { } classic
                ? classic.AssignmentOf(member).Topics.Where(one => one.Topic == topic.Name)
                    .SelectMany(static one => one.Partitions)
                : member.Held.Where(one => one.Topic == _known).Select(static one => one.Number);
            foreach (var partition in assigned)
            {
                Owners[partition] = member;
            }
        }
    }

    public ConsumerGroup Group { get; }

    public TopicInfo Topic { get; }

    public TopicSplits Splits => Topic.Config.Splits!;

    /// <summary>See <see cref="AwaitedParents"/>.</summary>
    public bool KeepsOrder { get; }

    /// <summary>See <see cref="GroupSetting.ParentsFirst"/>.</summary>
    public bool ReadsParentsFirst { get; init; }

    public Dictionary<int, Member> Owners { get; } = [];

    public bool HasOffsets => _known?.Partitions.Any(static one => one.Offset != GroupPartition.NoOffset) == true;

    /// <summary>
    /// Whether a growth must not rebalance the group. Without commits, its consumers would start at auto.offset.reset
    /// again, and so skip or repeat records.
    /// </summary>
    public bool IsLeftAlone => Group.Classic is not null && !HasOffsets && !ReadsParentsFirst;

    /// <summary>The partitions that growths have added.</summary>
    public IEnumerable<int> Children =>
        Splits.Steps.SelectMany(step => Enumerable.Range(step.From, step.To - step.From));

    public long CommittedIn(int partition) => _known?.Find(partition)?.Offset ?? GroupPartition.NoOffset;

    /// <summary>A number that changes whenever the partition is assigned anew; null while nobody has it.</summary>
    public long? GrantOf(int partition) =>
        Owners.ContainsKey(partition) ? Group.Classic?.Generation ?? _known!.Partitions[partition].GrantedAt : null;

    /// <summary>Whether the group has not committed past some split, and so began before the growth.</summary>
    public bool Predates(GrowthStep step) => step.IsPending || Enumerable.Range(0, step.From)
        .Any(parent => CommittedIn(parent) is >= 0 and var committed && committed <= step.Offsets[parent]);
}
