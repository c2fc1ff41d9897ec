using System.Collections.Immutable;

namespace ClusterLog.Replication.Peers;

/// <summary>One recovery from a lost majority. The metadata keeps it to fence the brokers that were left out.</summary>
/// <param name="FormerClusterId">The cluster's id before the recovery.</param>
/// <param name="Survivors">The brokers that took part.</param>
/// <param name="Lost">The others.</param>
internal sealed record ClusterRecovery(long FormerClusterId, ImmutableSortedSet<int> Survivors, ImmutableArray<LostBroker> Lost)
{
    /// <summary>Whether a broker's data is from the abandoned history.</summary>
    /// <param name="clusterId">0 if the broker does not say, or has not applied the entry that gives it. Its directory then decides.</param>
    public bool Fences(int broker, long clusterId, long directoryId) =>
        clusterId == 0 ? Lost.Any(lost => lost.DirectoryId == directoryId) : clusterId == FormerClusterId && !Survivors.Contains(broker);

    public static string Refusal(int broker) => $"broker {broker} is fenced: the cluster was recovered without it, so it needs empty data directories";
}

/// <summary>The registration of a broker that a recovery left out.</summary>
internal readonly record struct LostBroker(int BrokerId, long DirectoryId, string PeerAddress);

/// <summary>Sent instead of a Hello. The answer is a <see cref="PeerRefused"/>, which is final only if the sender is fenced.</summary>
internal sealed record PeerFenceQuery(int BrokerId, long ClusterId, long DirectoryId);
