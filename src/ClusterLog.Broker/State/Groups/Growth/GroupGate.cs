using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Groups.Growth;

/// <summary>
/// Tracks which partitions of grown topics wait for their parents in each group; see docs/internals/growth.md. Only the
/// leader does this; the log holds ordinary plans and assignments. Owned by the shard.
/// </summary>
internal sealed class GroupGate(GroupCoordinator coordinator, GroupServices services)
{
    /// <summary>A classic leader may not know the new count yet, and a custom assignor may skip partitions.</summary>
    private const int RebalancesMax = 3;

    private readonly HashSet<string> _grown = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Dictionary<string, TrackedTopic>> _groups = new(StringComparer.Ordinal);
    private readonly HashSet<string> _due = new(StringComparer.Ordinal);

    /// <summary>The groups for which a member's commit can change anything.</summary>
    private readonly HashSet<string> _waiting = new(StringComparer.Ordinal);
    private MetadataSnapshot _seen = MetadataSnapshot.Empty;

    /// <summary>Whether <see cref="Run"/> has work.</summary>
    public bool IsDue { get; set; }

    private ParentPoll Poll => field ??= new(coordinator.Replica);

    private long Now => coordinator.Replica.NowMilliseconds;

    /// <summary>Takes note of growths. The first call after an election takes over the assignments.</summary>
    public void Follow(MetadataSnapshot snapshot)
    {
        var before = _seen;
        _seen = snapshot;
        if (ReferenceEquals(before.Topics, snapshot.Topics))
        {
            return;
        }

        foreach (var change in snapshot.Topics.ChangesSince(before.Topics))
        {
            if (change.After is { Config.Splits: not null } topic)
            {
                _grown.Add(topic.Name);
                foreach (var group in coordinator.Groups.Values.Where(group => Reads(group, topic.Name)))
                {
                    TakeOver(group, topic, change.Before);
                }
            }
            else if (_grown.Remove(change.Key))
            {
                _due.UnionWith(_groups.Keys);
            }
        }

        IsDue = _due.Count > 0;
    }

    /// <summary>A member has committed offsets.</summary>
    public void OnCommitted(string group) => IsDue |= _waiting.Contains(group) && _due.Add(group);

    /// <summary>Any other command has changed a group.</summary>
    public void Observe(string group, GroupCommand command)
    {
        if (_grown.Count == 0)
        {
            return;
        }

        foreach (var tracked in TrackedOf(group))
        {
            if (command is SyncCommand)
            {
                tracked.RebalancesLeft--;
            }
            else if (command is CommitCommand or KafkaCommitCommand && coordinator.Find(group) is { IsPaused: true })
            {
                tracked.Waits.Forget();
            }
        }

        IsDue |= _due.Add(group);
    }

    public void Run()
    {
        Follow(services.Metadata());
        foreach (var name in _due.ToArray())
        {
            Update(name);
        }

        IsDue = false;
        Ask();
    }

    /// <summary>The waits as of this metadata, for each grown topic that the group reads.</summary>
    public Dictionary<string, TopicWaits>? WaitsOf(string group, MetadataSnapshot snapshot)
    {
        Follow(snapshot);
        if (_grown.Count == 0)
        {
            return null;
        }

        Update(group);
        Ask();
        return _groups.GetValueOrDefault(group)?.ToDictionary(one => one.Key, one => one.Value.Waits);
    }

    /// <summary>The partitions to remove from the assignment that a classic group's leader has sent.</summary>
    public Dictionary<string, HashSet<int>>? Withhold(string group)
    {
        var waits = WaitsOf(group, coordinator.Metadata);
        foreach (var tracked in TrackedOf(group))
        {
            tracked.MayBeEdited = tracked.Waits.Waiting.Count > 0;
        }

        return waits?.ToDictionary(static topic => topic.Key, static topic => topic.Value.Waiting.Keys.ToHashSet());
    }

    /// <summary>Whether a classic group has to rebalance, to get or to give up partitions.</summary>
    public bool NeedsRebalance(string group) => _groups.Count > 0 && TrackedOf(group).Any(one => one.NeedsRebalance);

    /// <summary>See <see cref="ChildStarts"/>.</summary>
    public IEnumerable<CommittedOffset> StartsOf(ConsumerGroup group) =>
        TrackedOf(group.Name).SelectMany(tracked => tracked.Starts.Of(new(group, tracked.Topic)));

    public IEnumerable<GroupWait> Describe(string name) =>
        from tracked in TrackedOf(name)
        from partition in tracked.Waits.Waiting.Keys.Order()
        let split = tracked.Topic.Config.Splits!.ParentOf(partition).GetValueOrDefault()
        select new GroupWait(tracked.Topic.Name, partition, split.Parent, split.Offset);

    /// <summary>This replica no longer leads.</summary>
    public void Clear()
    {
        _grown.Clear();
        _groups.Clear();
        _due.Clear();
        _waiting.Clear();
        _seen = MetadataSnapshot.Empty;
        IsDue = false;
    }

    // Kafka Streams and Connect exchange assignments in formats of their own, which cannot be edited.
    private static bool Reads(ConsumerGroup group, string topic) =>
        !group.IsShare
        && group.Members.Values.Any(member => member.Info.Subscription.Includes(topic))
        && (group.Classic is null || group.Members.Values.All(static member => PauseRules.IsStandard(member.Info)));

    private IEnumerable<TrackedTopic> TrackedOf(string group) =>
        _groups.GetValueOrDefault(group)?.Values.AsEnumerable() ?? [];

    /// <param name="before">Null if this leader has not seen the topic before.</param>
    private void TakeOver(ConsumerGroup group, TopicInfo topic, TopicInfo? before)
    {
        _due.Add(group.Name);
        var progress = new GroupProgress(group, topic);
        var tracked = Track(progress);
        if (before is null)
        {
            // Nothing shows whether a member has fetched its start yet. In doubt, the group repeats records.
            var unsure = progress.Children.Where(child => !progress.HasOffsets || progress.GrantOf(child) is null);
            tracked.Starts.Add(unsure);
            tracked.Waits.ReleaseAssigned(progress);

            // A coordinator of release 0.4.0 withholds partitions from groups without commits too.
            tracked.MayBeEdited = _seen.FeatureLevel < FeatureLevel.ExactGrowth
                || GroupSettings.Of(_seen, group.Name).ReadsParentsFirst;
            tracked.RebalancesLeft = RebalancesMax;
        }
        else if (before.Id == topic.Id && before.Partitions.Length < topic.Partitions.Length)
        {
            tracked.Starts.Add(progress.Children.Where(child => child >= before.Partitions.Length));
            tracked.RebalancesLeft = RebalancesMax;
        }
    }

    private TrackedTopic Track(GroupProgress progress)
    {
        var topic = progress.Topic;
        if (!_groups.TryGetValue(progress.Group.Name, out var topics))
        {
            _groups.Add(progress.Group.Name, topics = new(StringComparer.Ordinal));
        }

        if (!topics.TryGetValue(topic.Name, out var tracked) || tracked.Topic.Id != topic.Id)
        {
            topics[topic.Name] = tracked = new(topic, new(services.Options.ParentCommitTimeout, CountUnordered));
            var firstNewer = progress.Splits.Steps.FirstOrDefault(progress.Predates)?.From;
            tracked.Starts.Add(progress.Children.Where(child => child >= firstNewer));
        }

        tracked.Topic = topic;
        return tracked;
    }

    private void CountUnordered() => coordinator.Replica.Host().Metrics.GrowthUnordered("no_commit");

    private void Update(string name)
    {
        _due.Remove(name);
        _waiting.Remove(name);
        var group = coordinator.Find(name);
        var read = _grown.Where(topic => group is not null && Reads(group, topic)).ToHashSet();
        if (read.Count == 0)
        {
            _groups.Remove(name);
            return;
        }

        var parentsFirst = GroupSettings.Of(_seen, name).ReadsParentsFirst;
        foreach (var topic in read)
        {
            var progress = new GroupProgress(group!, _seen.Topics[topic]) { ReadsParentsFirst = parentsFirst };
            Update(Track(progress), progress);
        }

        foreach (var unread in _groups[name].Keys.Except(read).ToArray())
        {
            _groups[name].Remove(unread);
        }
    }

    private void Update(TrackedTopic tracked, GroupProgress progress)
    {
        var group = progress.Group;
        if (tracked.Waits.Update(progress, Now))
        {
            tracked.RebalancesLeft = RebalancesMax;
            coordinator.Replan(group.Name, isForced: progress.KeepsOrder);
        }

        // Native members are told where to start in their assignments.
        var withheld = tracked.Waits.Waiting.Keys;
        var isKafka = group.Members.Values.Any(static member => member.Info.Kafka is not null);
        if (isKafka)
        {
            tracked.Starts.Add(withheld);
            tracked.Starts.Update(progress, coordinator, Now);
        }

        if (withheld.Count > 0 || (isKafka && !tracked.Starts.IsEmpty))
        {
            _waiting.Add(group.Name);
        }

        var isMissing = tracked.RebalancesLeft > 0 && (!progress.IsLeftAlone || tracked.MayBeEdited)
            && progress.Children.Any(child => !withheld.Contains(child) && !progress.Owners.ContainsKey(child));
        tracked.NeedsRebalance = group is { Classic.Phase: ClassicPhase.Stable, IsPaused: false }
            && (isMissing || withheld.Any(progress.Owners.ContainsKey));
    }

    private void Ask()
    {
        if (_waiting.Count == 0 || Poll.IsAsking)
        {
            return;
        }

        var asked = (
            from name in _waiting
            from tracked in TrackedOf(name)
            from open in tracked.Waits.Questions
            select (Group: name, open.Question, open.Wait)).ToArray();
        if (asked.Length == 0)
        {
            return;
        }

        Poll.Ask([.. asked.Select(static one => one.Question)], answers =>
        {
            foreach (var (one, answer) in asked.Zip(answers).Where(pair => _groups.ContainsKey(pair.First.Group)))
            {
                _due.Add(one.Group);
                one.Wait.IsReleased |= answer.State == ParentState.Finished;
            }

            coordinator.Replica.CallSoon();
        });
    }
}
