using ClusterLog.Protocol.Text;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Replication.Peers;

/// <summary>The first frame both ways: who speaks.</summary>
/// <param name="ProtocolVersion">The sender's <see cref="CurrentVersion"/>.</param>
/// <param name="ClusterName">The sender's cluster.</param>
/// <param name="FounderIds">
/// The ids of the brokers that its cluster began with, in order, joined by commas: in words, so that a refusal can name
/// them. The same on every broker for ever, whoever has joined or left since. Brokers that disagree on it would found
/// different clusters.
/// </param>
/// <param name="BrokerId">The sender's id.</param>
/// <param name="Incarnation">The sender's start.</param>
internal sealed record PeerHello(
    int ProtocolVersion, string ClusterName, string FounderIds, int BrokerId, ulong Incarnation)
{
    /// <summary>The version of the protocol between brokers that this program speaks.</summary>
    public const int CurrentVersion = 2;

    /// <summary>The cluster's id; 0 while the sender does not know it, or is of a version that knows none.</summary>
    public long ClusterId { get; init; }

    /// <summary>The sender's data directory; 0 where it is of a version that does not say.</summary>
    public long DirectoryId { get; init; }

    /// <summary>The feature levels that the sender speaks.</summary>
    public FeatureLevels Levels { get; init; } = FeatureLevels.Unannounced;

    /// <summary>The cluster's feature level, as far as the sender knows.</summary>
    public int ClusterLevel { get; init; } = FeatureLevel.First;

    /// <summary>The metadata entry that raised it so far; zero where none has.</summary>
    public LogIndex ClusterLevelSince { get; init; }

    /// <summary>The sender ends frames with their checksums, and expects it, where the other side does so too.</summary>
    public bool HasChecksums { get; init; }

    /// <summary>Shows that the sender has the join token, see <see cref="PeerAdmission"/>; empty if it has none.</summary>
    public ReadOnlyMemory<byte> Proof { get; init; }

    /// <summary>What this broker says of itself.</summary>
    public static PeerHello Of(PeerOptions options, PeerMembership membership) => new(
        CurrentVersion, options.ClusterName, membership.Founders, options.BrokerId, options.Incarnation)
    {
        ClusterId = membership.ClusterId,
        DirectoryId = options.DirectoryId,
        Levels = options.Levels,
        ClusterLevel = membership.FeatureLevel,
        ClusterLevelSince = membership.FeatureLevelSince,
        HasChecksums = options.HasChecksums,
    };

    /// <summary>Why a broker that says this of itself is refused, in words; null when it is welcome.</summary>
    /// <param name="own">What the refusing broker says of itself.</param>
    /// <param name="membership">Who belongs to the cluster.</param>
    /// <param name="dialedId">The id that was dialed; null on the accepting side.</param>
    public string? ReasonToRefuse(PeerHello own, PeerMembership membership, int? dialedId)
    {
        if (ProtocolVersion != own.ProtocolVersion)
        {
            return $"broker {own.BrokerId} uses peer protocol version {own.ProtocolVersion}, but broker {BrokerId} "
                + $"uses version {ProtocolVersion}";
        }

        if (ClusterName != own.ClusterName)
        {
            return $"broker {own.BrokerId} belongs to cluster '{own.ClusterName}', broker {BrokerId} belongs to "
                + $"cluster '{PrintableText.Shorten(ClusterName)}'";
        }

        if (membership.IsFenced(BrokerId, ClusterId, DirectoryId))
        {
            return ClusterRecovery.Refusal(BrokerId);
        }

        if (ReasonByCluster(own) is { } otherCluster)
        {
            return otherCluster;
        }

        if (BrokerId == own.BrokerId)
        {
            return $"two brokers have the id {BrokerId}";
        }

        if (FounderIds.Length > 0 && own.FounderIds.Length > 0 && FounderIds != own.FounderIds)
        {
            return $"the cluster of broker {own.BrokerId} was founded by brokers {own.FounderIds}, but that of broker "
                + $"{BrokerId} by brokers {FounderIds}";
        }

        return ReasonByMembership(own, membership) ?? ReasonByAddress(dialedId);
    }

    /// <summary>The refusal for a broker of another cluster with the same name; null if the ids are equal or one is unknown.</summary>
    public string? ReasonByCluster(PeerHello own) => ClusterId != 0 && own.ClusterId != 0 && ClusterId != own.ClusterId
        ? $"broker {own.BrokerId} belongs to cluster '{own.ClusterName}' with id {own.ClusterId:x16}, but broker "
            + $"{BrokerId} to another cluster of that name, with id {ClusterId:x16}"
        : null;

    /// <summary>Why a broker of these levels cannot be in the cluster as it is by now, in words; null when it can.</summary>
    public string? ReasonByLevel(PeerHello own, PeerMembership membership)
    {
        var level = membership.LevelRequired;
        return !Levels.Contains(level)
                ? $"broker {BrokerId} supports {Levels}, but cluster '{ClusterName}' is at feature level {level}, "
                    + $"which cannot be lowered: upgrade broker {BrokerId}"
            : !own.Levels.Contains(ClusterLevel)
                ? $"broker {own.BrokerId} supports {own.Levels}, but cluster '{ClusterName}' is at feature level "
                    + $"{ClusterLevel}, which cannot be lowered: upgrade broker {own.BrokerId}"
            : null;
    }

    /// <summary>Why a broker that was removed is refused, in words.</summary>
    public static string RemovedFrom(string clusterName, int brokerId) =>
        $"broker {brokerId} was removed from cluster '{clusterName}': it can rejoin with an empty data directory";

    private string? ReasonByMembership(PeerHello own, PeerMembership membership)
    {
        if (membership.IsRemoved(BrokerId, DirectoryId))
        {
            return RemovedFrom(own.ClusterName, BrokerId);
        }

        return membership.Members.ContainsKey(BrokerId)
            ? null
            : $"broker {BrokerId} is not a member of the cluster of broker {own.BrokerId}, whose members are "
                + $"{PeerMembership.Join(membership.Members.Keys)}";
    }

    private string? ReasonByAddress(int? dialedId) => dialedId is null || dialedId == BrokerId
        ? null
        : $"expected broker {dialedId} at this address, but broker {BrokerId} answered";
}
