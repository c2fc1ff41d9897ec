using System.Collections.Concurrent;
using ClusterLog.Raft;

namespace ClusterLog.Replication.Shards;

/// <summary>
/// Who leads which group, as far as this broker knows: from its own replicas and from the announcements of its peers.
/// A hint for clients; Raft itself never looks here. Safe to use from any thread.
/// </summary>
internal sealed class LeaderTable : ILeaderLookup
{
    private readonly ConcurrentDictionary<GroupId, (ReplicaId Leader, Term Term)> _leaders = new();

    /// <summary>Told of each group that has another leader, or none any more. On any thread; must not block.</summary>
    public Action<GroupId> OnChanged { get; set; } = static _ => { };

    /// <summary>Takes what is newer: a later term, or a leader where none was known in the same term.</summary>
    public void Update(GroupId group, Term term, ReplicaId leader)
    {
        var heard = (leader, term);
        while (true)
        {
            var isKnown = _leaders.TryGetValue(group, out var known);
            if (term < known.Term || (term == known.Term && (leader.IsNone || leader == known.Leader)))
            {
                return;
            }

            if (isKnown ? _leaders.TryUpdate(group, heard, known) : _leaders.TryAdd(group, heard))
            {
                if (!leader.IsNone || !known.Leader.IsNone)
                {
                    OnChanged(group);
                }

                return;
            }
        }
    }

    /// <summary>A broker has gone: what its replicas led has no leader that is known.</summary>
    public void ForgetLeader(ReplicaId broker)
    {
        foreach (var (group, known) in _leaders)
        {
            ForgetLeader(group, broker, known);
        }
    }

    /// <summary>A broker's replica of a group has stopped: if it led, no leader is known.</summary>
    public void ForgetLeader(GroupId group, ReplicaId broker)
    {
        if (_leaders.TryGetValue(group, out var known))
        {
            ForgetLeader(group, broker, known);
        }
    }

    /// <summary>A broker no longer leads in this term. The news may come after it has won a later one.</summary>
    public void Resign(GroupId group, ReplicaId broker, Term term)
    {
        if (_leaders.TryGetValue(group, out var known) && known.Term <= term)
        {
            ForgetLeader(group, broker, known);
        }
    }

    public void Forget(GroupId group) => _leaders.TryRemove(group, out _);

    /// <inheritdoc/>
    public (ReplicaId Leader, Term Term) LeaderOf(GroupId group) => _leaders.GetValueOrDefault(group);

    private void ForgetLeader(GroupId group, ReplicaId broker, (ReplicaId Leader, Term Term) known)
    {
        if (known.Leader.IsSameBroker(broker) && _leaders.TryUpdate(group, (ReplicaId.None, known.Term), known))
        {
            OnChanged(group);
        }
    }
}
