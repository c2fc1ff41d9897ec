using ClusterLog.Protocol;

namespace ClusterLog.Client.Metadata;

/// <summary>A partition's leader, which is looked up once for each snapshot. One thread at a time.</summary>
internal sealed class PartitionRoute(TopicPartition partition)
{
    private ClusterSnapshot? _snapshot;
    private PartitionLeader? _leader;

    /// <summary>Null where none is known.</summary>
    public PartitionLeader? LeaderIn(ClusterSnapshot snapshot)
    {
        if (!ReferenceEquals(snapshot, _snapshot))
        {
            (_snapshot, _leader) = (snapshot, snapshot.FindLeader(partition));
        }

        return _leader;
    }
}
