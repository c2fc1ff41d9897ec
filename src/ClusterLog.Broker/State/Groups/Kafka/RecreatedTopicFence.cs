using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.State.Groups.Kafka;

/// <summary>
/// Removes the Kafka members that subscribed to a topic when it was deleted, once it is created again. They know their
/// positions by topic name, and would read and commit them in the new topic. A rebalance is not enough, because
/// cooperative and KIP-848 clients keep the positions of partitions that stay with them.
/// Only the leader tracks this; the log holds an ordinary <see cref="LeaveCommand"/>. Owned by the shard.
/// </summary>
internal sealed class RecreatedTopicFence(GroupCoordinator coordinator, SessionTable sessions)
{
    private const long RetryMilliseconds = 2_000;

    // Subscribers of deleted topics that do not exist again yet.
    private readonly HashSet<(Session Session, string Topic)> _watched = [];
    private readonly HashSet<Session> _fenced = [];
    private MetadataSnapshot _seen = MetadataSnapshot.Empty;

    /// <summary>When <see cref="Run"/> is next due; <see cref="long.MaxValue"/> for never.</summary>
    public long LookAt { get; private set; } = long.MaxValue;

    /// <summary>This replica now leads. Offsets and plans show the deletions that no leader has handled.</summary>
    public void Begin()
    {
        _seen = coordinator.Metadata;
        foreach (var group in coordinator.Groups.Values)
        {
            Watch(group, [.. GroupPlan.FindDeleted(group, _seen).Select(static deleted => deleted.Topic)]);
        }

        FenceRecreated();
    }

    public void OnMetadata()
    {
        var before = _seen.Topics;
        _seen = coordinator.Metadata;
        if (ReferenceEquals(before, _seen.Topics))
        {
            return;
        }

        var deleted = _seen.Topics.ChangesSince(before)
            .Where(static change => change.Before is not null && change.Before.CreatedAt != change.After?.CreatedAt)
            .Select(static change => change.Key)
            .ToArray();
        if (deleted.Length > 0)
        {
            foreach (var group in coordinator.Groups.Values)
            {
                Watch(group, deleted);
            }
        }

        FenceRecreated();
    }

    /// <summary>Whether a member is about to be removed, so that its commits must be refused.</summary>
    public bool IsFenced(string group, string memberId)
    {
        // A commit can name the new topic before the shard is told of it.
        OnMetadata();
        return sessions.Find(group, memberId) is { } session && _fenced.Contains(session);
    }

    /// <summary>Proposes the removal of fenced members, and repeats that until they are gone.</summary>
    public void Run(long nowMilliseconds)
    {
        if (LookAt > nowMilliseconds)
        {
            return;
        }

        _fenced.RemoveWhere(HasEnded);
        LookAt = _fenced.Count > 0 ? nowMilliseconds + RetryMilliseconds : long.MaxValue;
        foreach (var group in _fenced.GroupBy(static one => one.Group, static one => one.Member.Info.Id))
        {
            var leave = new LeaveCommand(group.Key, [.. group], IsExpired: false, coordinator.UnixNow);
            coordinator.Replica.Services.Logger.MembersFenced(leave.Group, leave.Members.Length);
            coordinator.Propose(leave);
        }
    }

    /// <summary>This replica no longer leads.</summary>
    public void Clear()
    {
        _watched.Clear();
        _fenced.Clear();
        (_seen, LookAt) = (MetadataSnapshot.Empty, long.MaxValue);
    }

    private void Watch(ConsumerGroup group, string[] deleted)
    {
        foreach (var member in group.Members.Values)
        {
            if (member.Info.Kafka is not (null or ShareMember)
                && sessions.Find(group.Name, member.Info.Id) is { } session)
            {
                _watched.UnionWith(deleted.Where(member.Info.Subscription.Includes).Select(topic => (session, topic)));
            }
        }
    }

    private void FenceRecreated()
    {
        _watched.RemoveWhere(one => HasEnded(one.Session) || !one.Session.Member.Info.Subscription.Includes(one.Topic));
        foreach (var (session, topic) in _watched)
        {
            if (_seen.Topics.ContainsKey(topic) && _fenced.Add(session))
            {
                LookAt = coordinator.Replica.NowMilliseconds;
            }
        }
    }

    private bool HasEnded(Session session) => sessions.Find(session.Group, session.Member.Info.Id) != session;
}
