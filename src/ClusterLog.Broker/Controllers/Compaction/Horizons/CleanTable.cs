using System.Collections.Concurrent;
using System.Collections.Immutable;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Controllers.Compaction.Horizons;

/// <summary>How far compaction has left the segments of each of the broker's partitions clean, in this process. Any thread.</summary>
internal sealed class CleanTable
{
    private readonly ConcurrentDictionary<GroupId, (object Life, long CleanTo)> _clean = new();
    private readonly ConcurrentDictionary<GroupId, (object Life, ImmutableDictionary<int, long> To)> _parents = new();

    /// <param name="life">That of the log which was compacted.</param>
    public void Set(GroupId group, object life, long cleanTo) => _clean[group] = (life, cleanTo);

    /// <summary>No life and 0 where nothing is known.</summary>
    public (object? Life, long CleanTo) Of(GroupId group) => _clean.GetValueOrDefault(group);

    public void SetDescendants(GroupId parent, object life, ImmutableDictionary<int, long> appliedTo) =>
        _parents[parent] = (life, appliedTo);

    /// <summary>For each descendant, the offset below which its keys are gone from this log's segments.</summary>
    public ImmutableDictionary<int, long> DescendantsOf(GroupId parent, object? life) =>
        _parents.TryGetValue(parent, out var known) && known.Life == life ? known.To : [];

    public void Remove(GroupId group)
    {
        _clean.TryRemove(group, out _);
        _parents.TryRemove(group, out _);
    }
}
