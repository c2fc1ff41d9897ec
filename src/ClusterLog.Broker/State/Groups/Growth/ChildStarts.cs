using System.Collections.Immutable;

namespace ClusterLog.Broker.State.Groups.Growth;

/// <summary>
/// Tells a Kafka group where to start in added partitions. Its consumers would otherwise follow auto.offset.reset, and
/// skip what was written while they waited. Owned by the shard.
/// </summary>
/// <param name="firstAdded">Children from this number on are newer than the group.</param>
internal sealed class ChildStarts(int firstAdded, TopicWaits waits)
{
    /// <summary>Enough for a released partition to be assigned, and its offset to be fetched.</summary>
    private const long UnstoredMs = 60_000;
    private const long RetryMs = 2_000;

    private long _waitedAt;
    private long _storeAt;

    /// <summary>The start of each added partition that has no offset, if it is known.</summary>
    public IEnumerable<CommittedOffset> Of(GroupProgress progress, long now)
    {
        // A group that never commits must not read them from the start after every rebalance.
        if (!progress.HasOffsets && now - _waitedAt > UnstoredMs)
        {
            return [];
        }

        var createdAt = (long)progress.Topic.CreatedAt.Value;
        return from child in progress.Children
               where progress.CommittedIn(child) == GroupPartition.NoOffset
               let start = child >= firstAdded ? 0 : waits.SkippedTo(child)
               where start is not null
               select new CommittedOffset(progress.Topic.Name, createdAt, child, Epoch: 0, start.Value, "");
    }

    /// <summary>Partitions are waiting, or have just been released.</summary>
    public void OnWaiting(long now) => _waitedAt = now;

    /// <summary>Stores the starts of a group that commits, so that they outlive its members and this leader.</summary>
    /// <returns>Whether any is not stored yet.</returns>
    public bool Store(GroupProgress progress, GroupCoordinator coordinator, long now)
    {
        ImmutableArray<CommittedOffset> starts = [.. Of(progress, now)];
        if (!starts.IsEmpty && progress.HasOffsets && now >= _storeAt)
        {
            _storeAt = now + RetryMs;
            var group = progress.Group.Name;
            coordinator.Propose(new StartOffsetsCommand(group, coordinator.UnixNow, coordinator.Limits, starts));
        }

        return !starts.IsEmpty;
    }
}
