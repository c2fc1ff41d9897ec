using ClusterLog.Protocol;

namespace ClusterLog.Client.Metadata;

/// <summary>Builds errors that name a partition, its leader's broker id and the address.</summary>
internal static class LeaderErrors
{
    /// <summary>The error for a partition without a leader. It names the replicas, since one of them must come back.</summary>
    public static ClusterLogException NoLeader(this ClusterSnapshot snapshot, TopicPartition partition)
    {
        if (snapshot.FindTopic(partition.Topic) is { Error: ErrorCode.AccessDenied })
        {
            return new(ErrorCode.AccessDenied, $"Access to topic '{partition.Topic}' is denied.");
        }

        var replicas = string.Join(", ", (snapshot.FindPartition(partition)?.Replicas ?? []).Select(
            id => snapshot.Brokers.TryGetValue(id, out var address) ? $"broker {id} at {address}" : $"broker {id}"));
        return new(
            ErrorCode.LeaderNotAvailable,
            $"Partition {partition} has no leader.{(replicas.Length > 0 ? $" Replicas: {replicas}." : "")}");
    }

    /// <summary>Adds the partition and its leader to a transient error. Returns any other error unchanged.</summary>
    public static ClusterLogException At(this ClusterLogException error, TopicPartition partition, PartitionLeader? leader) =>
        error.At($"The leader of {partition}", leader);

    /// <summary>Adds a broker and its role to a transient error. Returns any other error unchanged.</summary>
    public static ClusterLogException At(this ClusterLogException error, string role, PartitionLeader? leader) => leader is null || !error.IsTransient
        ? error
        : new(
            error.Code,
            $"{role} {(error.Code == ErrorCode.NotLeader ? "was" : "is")} broker {leader.BrokerId} "
            + $"at {leader.Address}. {error.Message}",
            error.InnerException)
        {
            IsTransient = true,
            IsOutcomeUnknown = error.IsOutcomeUnknown,
            RetryAfter = error.RetryAfter,
            Leader = error.Leader,
        };
}
