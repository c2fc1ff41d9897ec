using System.Collections.Concurrent;
using ClusterLog.Raft;

namespace ClusterLog.Replication.Shards;

/// <summary>
/// Who leads which group, as far as this broker knows: from its own replicas and from the announcements of its peers.
/// A hint for clients; Raft itself never looks here. Safe to use from any thread.
/// </summary>
internal sealed class LeaderTable : ILeaderLookup
{
    private readonly ConcurrentDictionary<GroupId, Entry> _entries = new();

    /// <summary>Told of each group that has another leader, or none any more. On any thread; must not block.</summary>
    public Action<GroupId> OnChanged { get; set; } = static _ => { };

    /// <summary>Takes what is newer: a later term, or a leader where none was known in the same term.</summary>
    /// <param name="leader">None if this broker's own replica knows no leader in its term.</param>
    public void Update(GroupId group, Term term, ReplicaId leader) => Change(group, known =>
    {
        if (leader.IsNone)
        {
            return term > known.OwnTerm ? known with { OwnTerm = term } : known;
        }

        return term >= known.Term ? known with { Leader = leader, Term = term } : known;
    });

    /// <summary>A broker has gone: what its replicas led has no leader that is known.</summary>
    public void ForgetLeader(ReplicaId broker)
    {
        foreach (var (group, known) in _entries)
        {
            if (known.Leader.IsSameBroker(broker))
            {
                Resign(group, broker, known.Term);
            }
        }
    }

    /// <summary>Another broker's replica of a group has stopped: if it led, no leader is known.</summary>
    public void ForgetLeader(GroupId group, ReplicaId broker) => Change(group, known => known.Without(broker));

    /// <summary>
    /// This broker's replica of a group has stopped. Its last term no longer counts, because the others may never hear
    /// of it, and keep their leader.
    /// </summary>
    public void OnOwnReplicaStopped(GroupId group, ReplicaId broker) =>
        Change(group, known => known.Without(broker) with { OwnTerm = Term.Zero });

    /// <summary>A broker no longer leads in this term. The news may come after it has won a later one.</summary>
    public void Resign(GroupId group, ReplicaId broker, Term term) =>
        Change(group, known => known.Term <= term ? known.Without(broker) : known);

    public void Forget(GroupId group) => _entries.TryRemove(group, out _);

    /// <inheritdoc/>
    public (ReplicaId Leader, Term Term) LeaderOf(GroupId group) => _entries.GetValueOrDefault(group).Current;

    /// <summary>
    /// As <see cref="LeaderOf"/>, but always with the term of the last known leader. Clients ignore leaders of terms
    /// before the highest that they were told, so they must not hear of one that only a candidate has reached.
    /// </summary>
    public (ReplicaId Leader, Term Term) LeaderForClients(GroupId group)
    {
        var known = _entries.GetValueOrDefault(group);
        return (known.Current.Leader, known.Term);
    }

    private void Change(GroupId group, Func<Entry, Entry> change)
    {
        while (true)
        {
            var isKnown = _entries.TryGetValue(group, out var known);
            var changed = change(known);
            if (changed == known)
            {
                return;
            }

            if (isKnown ? _entries.TryUpdate(group, changed, known) : _entries.TryAdd(group, changed))
            {
                var (before, after) = (known.Current, changed.Current);
                if (before != after && !(before.Leader.IsNone && after.Leader.IsNone))
                {
                    OnChanged(group);
                }

                return;
            }
        }
    }

    /// <param name="Leader">The leader of <paramref name="Term"/>; none once it is known to have gone.</param>
    /// <param name="Term">The latest term in which a leader was known.</param>
    /// <param name="OwnTerm">The latest term in which this broker's running replica knew no leader.</param>
    private readonly record struct Entry(ReplicaId Leader, Term Term, Term OwnTerm)
    {
        public (ReplicaId Leader, Term Term) Current => OwnTerm > Term ? (ReplicaId.None, OwnTerm) : (Leader, Term);

        public Entry Without(ReplicaId broker) =>
            Leader.IsSameBroker(broker) ? this with { Leader = ReplicaId.None } : this;
    }
}
