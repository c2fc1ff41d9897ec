using ClusterLog.Broker.State.Metadata;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Groups;

/// <summary>
/// Has the groups of a coordinator planned that need it, while this replica leads: when members or subscriptions have changed, and when
/// topics have come, grown or gone. One plan of a group is under way at a time; what changes meanwhile is for the next one, so that a
/// thousand members which join at once do not make a thousand plans. Owned by the shard.
/// </summary>
internal sealed class GroupPlanner(GroupCoordinator coordinator, GroupServices services)
{
    /// <summary>The most groups that are looked at in one go: others of the shard wait meanwhile.</summary>
    private const int GroupsPerRun = 32;

    /// <summary>With more topics changed than this, all groups are looked at.</summary>
    private const int TopicsMax = 32;

    private const long LookAgainMilliseconds = 1_000;

    private readonly HashSet<string> _due = new(StringComparer.Ordinal);
    private readonly HashSet<string> _forced = new(StringComparer.Ordinal);
    private readonly Dictionary<string, UnattendedProposal?> _waiting = new(StringComparer.Ordinal);
    private MetadataSnapshot _seen = MetadataSnapshot.Empty;

    /// <summary>Whether there is a group to look at now.</summary>
    public bool IsDue { get; set; }

    /// <summary>When to look again at those whose plans wait for something; <see cref="long.MaxValue"/> for never.</summary>
    public long LookAt { get; private set; } = long.MaxValue;

    /// <summary>This replica leads from now on: any group may need a plan.</summary>
    public void Begin()
    {
        _seen = services.Metadata();
        foreach (var group in coordinator.Groups.Keys)
        {
            Add(group);
        }
    }

    /// <summary>A group may need another plan.</summary>
    public void Add(string group) => IsDue |= _due.Add(group);

    /// <summary>The group's next plan is made even if the last one still holds.</summary>
    public void Force(string group) => _forced.Add(group);

    /// <summary>The metadata has changed: adds the groups that have to do with what is new.</summary>
    public void OnMetadata()
    {
        var snapshot = services.Metadata();
        if (!ReferenceEquals(snapshot.Topics, _seen.Topics))
        {
            var changed = FindChanged(_seen, snapshot);
            foreach (var group in coordinator.Groups.Values)
            {
                if (changed.Count > TopicsMax || changed.Exists(topic => IsAbout(group, topic)))
                {
                    Add(group.Name);
                }
            }
        }

        _seen = snapshot;
        foreach (var (group, proposal) in _waiting)
        {
            // Its plan was made on a newer state than was known here.
            if (proposal is null)
            {
                Add(group);
            }
        }
    }

    /// <summary>Looks at groups, and proposes the plans that they need.</summary>
    public void Run(long nowMilliseconds)
    {
        if (LookAt <= nowMilliseconds)
        {
            _due.UnionWith(_waiting.Keys);
        }

        var snapshot = services.Metadata();
        foreach (var name in _due.Take(GroupsPerRun).ToArray())
        {
            _due.Remove(name);
            if (_waiting.GetValueOrDefault(name) is not { IsAnswered: false })
            {
                _waiting.Remove(name);
                Plan(name, snapshot);
            }
        }

        IsDue = _due.Count > 0;
        LookAt = _waiting.Count > 0 ? nowMilliseconds + LookAgainMilliseconds : long.MaxValue;
    }

    public void Clear()
    {
        _due.Clear();
        _forced.Clear();
        _waiting.Clear();
        (IsDue, LookAt, _seen) = (false, long.MaxValue, MetadataSnapshot.Empty);
    }

    private void Plan(string name, MetadataSnapshot snapshot)
    {
        if (coordinator.Find(name) is not { IsShare: false } group)
        {
            return;
        }

        if (group.IsAheadOf(snapshot))
        {
            _waiting.Add(name, null);
            return;
        }

        var room = services.RoomFor(group, coordinator.StateBytes);
        var waits = coordinator.Gate.WaitsOf(name, snapshot);
        var plan = GroupPlan.Make(group, snapshot, room, out var leftOut, waits, _forced.Remove(name));
        if (plan is null)
        {
            return;
        }

        if (leftOut > 0)
        {
            coordinator.Replica.Services.Logger.TopicsLeftOut(name, leftOut, room.Partitions, room.Bytes);
        }

        _waiting.Add(name, coordinator.Propose(plan));
    }

    private static List<string> FindChanged(MetadataSnapshot before, MetadataSnapshot after) =>
    [
        .. from change in after.Topics.ChangesSince(before.Topics)
           where change.Before?.CreatedAt != change.After?.CreatedAt
               || change.Before?.Partitions.Length != change.After?.Partitions.Length
           select change.Key,
    ];

    private static bool IsAbout(ConsumerGroup group, string topic) =>
        group.Topics.ContainsKey(topic) || group.Members.Values.Any(member => member.Info.Subscription.Includes(topic));
}
