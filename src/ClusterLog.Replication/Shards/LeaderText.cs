using ClusterLog.Raft;

namespace ClusterLog.Replication.Shards;

/// <summary>Tells a client who leads a partition.</summary>
internal static class LeaderText
{
    public static string Describe(string partition, ReplicaId leader, Term term) => leader.IsNone
        ? $"{partition} has no leader."
        : $"The leader of {partition} is broker {leader.Value} (term {term}).";
}
