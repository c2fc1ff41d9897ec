using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Groups;

/// <summary>
/// One consumer group as the coordinator's log has it. Changed only by applied entries, so it is the same on all replicas; its epochs
/// are indexes of such entries, and so rise also over a group that is deleted and made again.
/// </summary>
/// <remarks>
/// The last plan says who is to have which partition. Each partition goes there by itself: see <see cref="GroupPartition"/>. Who
/// plans, and when, is the leader's affair: <see cref="GroupPlan"/>.
/// </remarks>
internal sealed partial class ConsumerGroup(string name)
{
    private readonly Dictionary<string, Member> _members = new(StringComparer.Ordinal);
    private readonly Dictionary<string, GroupTopic> _topics = new(StringComparer.Ordinal);

    public string Name { get; } = name;

    /// <summary>Set if its current or last members use the classic Kafka protocol. The coordinator then assigns nothing.</summary>
    public ClassicGroup? Classic { get; set; }

    /// <summary>Whether it is a Kafka share group, which has no plans or offsets. Set until it is deleted.</summary>
    public bool IsShare { get; set; }

    /// <summary>Whether its members are assigned nothing. See <see cref="PauseRules"/>.</summary>
    public bool IsPaused { get; set; }

    /// <summary>Whether a link has paused it, because it is paused at the link's source.</summary>
    public bool IsPauseCopied { get; set; }

    /// <summary>The last entry that changed members, subscriptions or who has what.</summary>
    public long Epoch { get; set; }

    /// <summary>The last entry that changed members or subscriptions, and so calls for a plan.</summary>
    public long ChangedAt { get; set; }

    /// <summary>The <see cref="ChangedAt"/> that the last plan was made on.</summary>
    public long PlannedAt { get; set; }

    /// <summary>The metadata entry as of which the last plan was made: an earlier state of the metadata says nothing new.</summary>
    public long MetadataAt { get; set; }

    /// <summary>When it was last used, in Unix milliseconds by the clock of the coordinator's leader.</summary>
    public long UsedAt { get; set; }

    /// <summary>The members by id.</summary>
    public IReadOnlyDictionary<string, Member> Members => _members;

    /// <summary>The topics that it consumes, or has offsets of, by name.</summary>
    public IReadOnlyDictionary<string, GroupTopic> Topics => _topics;

    /// <summary>Partitions of which it has offsets.</summary>
    public int OffsetCount { get; private set; }

    /// <summary>What it takes of the coordinator's state, at most.</summary>
    public long SizeBytes { get; private set; } = GroupSizes.Group + GroupSizes.Of(name);

    /// <summary>Whether the last plan counts all members as they are now.</summary>
    public bool IsPlanned => Classic is not null || IsShare || PlannedAt >= ChangedAt;

    /// <summary>Whether the last plan counts a member as it is now.</summary>
    public bool Counts(Member member) => PlannedAt >= member.SubscribedAt;

    /// <summary>What goes on in it.</summary>
    public GroupState State =>
        _members.Count == 0 ? GroupState.Empty
        : Classic is { Phase: not ClassicPhase.Stable } ? GroupState.Rebalancing
        : IsPaused && PauseRules.HasCooperativeOwners(this) ? GroupState.Rebalancing
        : IsPlanned && Partitions.All(partition => partition.IsInPlace(IsPaused)) ? GroupState.Stable
        : GroupState.Rebalancing;

    /// <summary>Whether no member can be consuming, so that a non-member may set offsets.</summary>
    public bool AllowsReset => _members.Count == 0 || (IsPaused && State == GroupState.Stable);

    private IEnumerable<GroupPartition> Partitions => _topics.Values.SelectMany(static topic => topic.Partitions);

    public GroupPartition? FindPartition(string topic, int partition) => _topics.GetValueOrDefault(topic)?.Find(partition);

    /// <summary>The topic as created by a metadata entry, made where there is none. No later one of its name may be there.</summary>
    public GroupTopic AddTopic(string topic, long createdAt)
    {
        if (_topics.TryGetValue(topic, out var known) && known.CreatedAt == createdAt)
        {
            return known;
        }

        if (known is not null)
        {
            RemoveTopic(known);
        }

        var added = new GroupTopic(topic, createdAt);
        _topics.Add(topic, added);
        SizeBytes += GroupSizes.Topic + GroupSizes.Of(topic);
        return added;
    }

    public void Grow(GroupTopic topic, int partitions) => SizeBytes += (long)topic.Grow(partitions) * GroupSizes.Partition;

    /// <summary>Keeps how far the group has come.</summary>
    public void Commit(GroupPartition partition, long offset, string note, long at, int leaderEpoch = GroupPartition.NoLeaderEpoch)
    {
        OffsetCount += (partition.Offset == GroupPartition.NoOffset ? 1 : 0) - (offset == GroupPartition.NoOffset ? 1 : 0);
        SizeBytes -= GroupSizes.Of(partition.Note);
        partition.Commit(offset, note, at, leaderEpoch);
        SizeBytes += GroupSizes.Of(partition.Note);
    }

    private void RemoveTopic(GroupTopic topic)
    {
        foreach (var partition in topic.Partitions)
        {
            OffsetCount -= partition.Offset == GroupPartition.NoOffset ? 0 : 1;
            SizeBytes -= GroupSizes.Partition + GroupSizes.Of(partition.Note) - GroupSizes.Of(string.Empty);
            partition.Release();
        }

        _topics.Remove(topic.Name);
        SizeBytes -= GroupSizes.Topic + GroupSizes.Of(topic.Name);
    }
}
