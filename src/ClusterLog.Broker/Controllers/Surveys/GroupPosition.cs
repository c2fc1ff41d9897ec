using ClusterLog.Broker.State.Groups;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers.Surveys;

/// <summary>How far a consumer group has come in one partition.</summary>
/// <param name="Name">The consumer group's name.</param>
/// <param name="Topic">The topic's name.</param>
/// <param name="Partition">The partition's Raft group.</param>
/// <param name="Offset">The first offset that is not committed; <see cref="GroupPartition.NoOffset"/> where none ever was.</param>
internal readonly record struct GroupPosition(string Name, string Topic, GroupId Partition, long Offset)
{
    /// <summary>The most that are looked at on one shard: about a millisecond of its time.</summary>
    private const int CountMax = 10_000;

    public bool IsPaused { get; init; }

    public bool HasBegun => Offset != GroupPartition.NoOffset;

    /// <summary>
    /// The positions of the groups that a shard coordinates, in all partitions of their topics. On its thread. Topics for which there
    /// is no room are left out, and counted.
    /// </summary>
    public static (List<GroupPosition> Positions, int Hidden) Of(Shard shard)
    {
        var (positions, hidden) = (new List<GroupPosition>(), 0);
        foreach (var replica in shard.Replicas)
        {
            if (replica is { IsReadyToServe: true, Machine: GroupCoordinator coordinator })
            {
                hidden += Add(coordinator, positions);
            }
        }

        return (positions, hidden);
    }

    private static int Add(GroupCoordinator coordinator, List<GroupPosition> positions)
    {
        var (topics, hidden) = (coordinator.Metadata.Topics, 0);
        foreach (var group in coordinator.Groups.Values)
        {
            foreach (var known in group.Topics.Values)
            {
                // A later topic of that name is another one, of which the group has no offsets.
                if (!topics.TryGetValue(known.Name, out var topic) || (long)topic.CreatedAt.Value != known.CreatedAt)
                {
                    continue;
                }

                if (positions.Count + topic.Partitions.Length > CountMax)
                {
                    hidden++;
                    continue;
                }

                foreach (var partition in topic.Partitions)
                {
                    positions.Add(new GroupPosition(
                        group.Name,
                        topic.Name,
                        partition.Group,
                        known.Find(partition.Partition)?.Offset ?? GroupPartition.NoOffset)
                    {
                        IsPaused = group.IsPaused,
                    });
                }
            }
        }

        return hidden;
    }
}
