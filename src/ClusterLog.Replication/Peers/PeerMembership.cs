using System.Collections.Immutable;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Replication.Peers;

/// <summary>Who belongs to the cluster and where, as far as this broker knows. Immutable: replaced whole.</summary>
internal sealed record PeerMembership
{
    /// <summary>The cluster's id; 0 while it is not known.</summary>
    public long ClusterId { get; init; }

    /// <summary>The ids of those that the cluster began with, "1,2,3"; empty while that is not known.</summary>
    public string Founders { get; init; } = string.Empty;

    /// <summary>The brokers and their addresses, by id; this one may be among them.</summary>
    public ImmutableSortedDictionary<int, PeerAddress> Members { get; init; } =
        ImmutableSortedDictionary<int, PeerAddress>.Empty;

    /// <summary>The brokers that were removed, by id, each with the data directory that it had.</summary>
    public ImmutableSortedDictionary<int, long> Removed { get; init; } = ImmutableSortedDictionary<int, long>.Empty;

    /// <summary>The recoveries from a lost majority, oldest first.</summary>
    public ImmutableList<ClusterRecovery> Recoveries { get; init; } = [];

    /// <summary>The cluster's feature level.</summary>
    public int FeatureLevel { get; init; } = Foundation.Features.FeatureLevel.First;

    /// <summary>The metadata entry that raised it so far; zero where none has.</summary>
    public LogIndex FeatureLevelSince { get; init; }

    /// <summary>A level that the cluster is about to rise to; the first where it is not.</summary>
    public int FeatureLevelNext { get; init; } = Foundation.Features.FeatureLevel.First;

    /// <summary>What every peer must speak.</summary>
    public int LevelRequired => Math.Max(FeatureLevel, FeatureLevelNext);

    /// <summary>What a broker's settings, or its note of having joined, say at its start.</summary>
    public static PeerMembership Of(IEnumerable<PeerAddress> members, string founders, long clusterId) => new()
    {
        ClusterId = clusterId,
        Founders = founders,
        Members = members.ToImmutableSortedDictionary(static member => member.BrokerId, static member => member),
    };

    /// <summary>The ids as they stand in <see cref="Founders"/>.</summary>
    public static string Join(IEnumerable<int> brokers) => string.Join(',', brokers.Order());

    /// <inheritdoc cref="ClusterRecovery.Fences"/>
    public bool IsFenced(int broker, long clusterId, long directoryId) => Recoveries.Exists(recovery => recovery.Fences(broker, clusterId, directoryId));

    /// <summary>Whether a broker with this directory was removed; one that has come back with another was not.</summary>
    public bool IsRemoved(int broker, long directoryId) =>
        Removed.TryGetValue(broker, out var removed) && (removed == directoryId || !Members.ContainsKey(broker));
}
