namespace ClusterLog.Broker.State.Groups.Growth;

/// <summary>
/// Starts a Kafka group at offset 0 in the partitions that are newer than it, or that it had to wait for. Its consumers
/// would otherwise follow auto.offset.reset, and skip what was written before they got them. Owned by the shard.
/// </summary>
internal sealed class ChildStarts
{
    /// <summary>A growth causes several rebalances, and a member may lose a partition before it has read any.</summary>
    private const long RebalancingMs = 60_000;
    private const long RetryMs = 2_000;

    /// <summary>For each partition that has yet to start: its first assignment, or null before that.</summary>
    private readonly Dictionary<int, Assignment?> _unstarted = [];
    private long _storeAt;

    /// <summary>Whether a commit or a rebalance can change anything here.</summary>
    public bool IsEmpty => _unstarted.Count == 0;

    public void Add(IEnumerable<int> children)
    {
        foreach (var child in children)
        {
            _unstarted[child] = null;
        }
    }

    public IEnumerable<CommittedOffset> Of(GroupProgress progress) =>
        from child in _unstarted.Keys
        where progress.CommittedIn(child) == GroupPartition.NoOffset
        select new CommittedOffset(progress.Topic.Name, (long)progress.Topic.CreatedAt.Value, child, Epoch: 0, 0, "");

    /// <summary>Stores the starts of a group that commits, so that they outlive its members and this leader.</summary>
    public void Update(GroupProgress progress, GroupCoordinator coordinator, long now)
    {
        foreach (var (child, first) in _unstarted.ToArray())
        {
            // A group that never commits must not read the partition from its start after every rebalance.
            var grant = progress.GrantOf(child);
            var isOver = first is not null && first.Grant != grant && now >= first.KeptUntil;
            if (isOver || progress.CommittedIn(child) != GroupPartition.NoOffset)
            {
                _unstarted.Remove(child);
            }
            else if (first is null && grant is not null)
            {
                _unstarted[child] = new(grant.Value, now + RebalancingMs);
            }
        }

        if (progress.HasOffsets && !IsEmpty && now >= _storeAt)
        {
            _storeAt = now + RetryMs;
            var group = progress.Group.Name;
            coordinator.Propose(
                new StartOffsetsCommand(group, coordinator.UnixNow, coordinator.Limits, [.. Of(progress)]));
        }
    }

    private sealed record Assignment(long Grant, long KeptUntil);
}
