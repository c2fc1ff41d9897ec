namespace ClusterLog.Broker.State.Groups;

/// <summary>
/// The sessions of a coordinator's members while this replica leads it; in memory only. A heartbeat costs no more than to write down a
/// time: a session is looked at when it would have ended as of the last look. Owned by the shard.
/// </summary>
internal sealed class SessionTable
{
    /// <summary>The time between two looks at a member that was not heard.</summary>
    private const long LookAgainMilliseconds = 500;

    /// <summary>How long a member that is taken for gone may stay in the log before that is said again.</summary>
    private const long RetryMilliseconds = 2_000;

    private readonly Dictionary<string, Dictionary<string, Session>> _groups = new(StringComparer.Ordinal);
    private readonly PriorityQueue<Session, long> _queue = new();

    /// <summary>When to look next; <see cref="long.MaxValue"/> for never.</summary>
    public long LookAt => _queue.TryPeek(out _, out var at) ? at : long.MaxValue;

    public Session? Find(string group, string memberId) => _groups.GetValueOrDefault(group)?.GetValueOrDefault(memberId);

    /// <summary>A member was heard.</summary>
    public void Renew(Session session, long nowMilliseconds)
    {
        session.Renew(nowMilliseconds);
        if (session.EndsAt < session.LookAt)
        {
            // It has asked for a shorter one.
            LookLater(session, session.EndsAt);
        }
    }

    /// <summary>A group has changed: new members get sessions, those of others end, and who waits for news is told.</summary>
    /// <param name="name">The group's name.</param>
    /// <param name="group">The group; null where there is none any more.</param>
    public void Follow(string name, ConsumerGroup? group, long nowMilliseconds)
    {
        if (!_groups.TryGetValue(name, out var sessions))
        {
            if (group is null || group.Members.Count == 0)
            {
                return;
            }

            _groups.Add(name, sessions = new(StringComparer.Ordinal));
        }

        foreach (var session in sessions.Values)
        {
            if (group?.Members.GetValueOrDefault(session.Member.Info.Id) != session.Member)
            {
                sessions.Remove(session.Member.Info.Id);
                session.Wake();
            }
            else if (session.Held?.IsDue(group!, session.Member) == true)
            {
                session.Wake();
            }
        }

        if (group is null || group.Members.Count == 0)
        {
            _groups.Remove(name);
        }
        else if (sessions.Count < group.Members.Count)
        {
            Begin(group, sessions, nowMilliseconds);
        }
    }

    /// <summary>This replica begins to lead: the members of a group get their first sessions here.</summary>
    public void Inherit(ConsumerGroup group, long nowMilliseconds)
    {
        Follow(group.Name, group, nowMilliseconds);
        foreach (var member in group.Members.Values)
        {
            Find(group.Name, member.Info.Id)!.Inherit(nowMilliseconds);
        }
    }

    /// <summary>The members whose sessions have ended, by group. They are named again if they stay.</summary>
    /// <param name="isStable">Whether a classic group is not rebalancing.</param>
    public IEnumerable<IGrouping<string, string>> TakeEnded(long nowMilliseconds, Func<string, bool> isStable)
    {
        var ended = new List<Session>();
        while (_queue.TryPeek(out var session, out var lookAt) && lookAt <= nowMilliseconds)
        {
            _queue.Dequeue();
            if (lookAt != session.LookAt || Find(session.Group, session.Member.Info.Id) != session)
            {
                continue;
            }

            if (session.IsWaiting)
            {
                session.Renew(nowMilliseconds);
            }

            if (session.EndsAt > nowMilliseconds)
            {
                // A heartbeat can bring the end of an inherited session forward.
                LookLater(session, Math.Min(session.EndsAt, nowMilliseconds + session.Member.Info.SessionMs));
            }
            else if (!session.IsMissed || (session.GraceEndsAt > nowMilliseconds && isStable(session.Group)))
            {
                session.IsMissed = true;
                LookLater(session, nowMilliseconds + LookAgainMilliseconds);
            }
            else
            {
                ended.Add(session);
                LookLater(session, nowMilliseconds + RetryMilliseconds);
            }
        }

        return ended.GroupBy(static session => session.Group, static session => session.Member.Info.Id);
    }

    /// <summary>This replica does not lead any more: whoever waits here is sent to the next leader.</summary>
    public void Clear()
    {
        foreach (var session in _groups.Values.SelectMany(static sessions => sessions.Values))
        {
            session.Wake();
        }

        _groups.Clear();
        _queue.Clear();
    }

    private void Begin(ConsumerGroup group, Dictionary<string, Session> sessions, long nowMilliseconds)
    {
        foreach (var member in group.Members.Values)
        {
            if (!sessions.ContainsKey(member.Info.Id))
            {
                var session = new Session(group.Name, member);
                session.Renew(nowMilliseconds);
                sessions.Add(member.Info.Id, session);
                LookLater(session, session.EndsAt);
            }
        }
    }

    private void LookLater(Session session, long at)
    {
        session.LookAt = at;
        _queue.Enqueue(session, at);
    }
}
