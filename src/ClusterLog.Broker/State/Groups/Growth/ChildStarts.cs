using System.Collections.Immutable;

namespace ClusterLog.Broker.State.Groups.Growth;

/// <summary>
/// Makes a Kafka group read the partitions that were added after it began from their start. Its consumers would
/// otherwise follow auto.offset.reset, and skip what was written while they waited. Owned by the shard.
/// </summary>
/// <param name="firstAdded">Children from this number on are newer than the group.</param>
internal sealed class ChildStarts(int firstAdded)
{
    /// <summary>Enough for a released partition to be assigned, and its offset to be fetched.</summary>
    private const long UnstoredMs = 60_000;
    private const long RetryMs = 2_000;

    private long _waitedAt;
    private long _storeAt;

    /// <summary>Offset 0 for each such partition without an offset.</summary>
    public IEnumerable<CommittedOffset> Of(GroupProgress progress, long now)
    {
        // A group that never commits must not read them from the start after every rebalance.
        if (!progress.HasOffsets && now - _waitedAt > UnstoredMs)
        {
            return [];
        }

        var createdAt = (long)progress.Topic.CreatedAt.Value;
        return progress.Children
            .Where(child => child >= firstAdded && progress.CommittedIn(child) == GroupPartition.NoOffset)
            .Select(child => new CommittedOffset(progress.Topic.Name, createdAt, child, Epoch: 0, Offset: 0, ""));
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
