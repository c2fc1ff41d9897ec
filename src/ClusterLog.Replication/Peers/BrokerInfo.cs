using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Replication.Peers;

/// <summary>A broker as the cluster knows it.</summary>
/// <param name="BrokerId">At least 1.</param>
/// <param name="ClientHost">The host that clients connect to.</param>
/// <param name="ClientPort">The port that clients connect to.</param>
/// <param name="PeerAddress">Where it accepts peers, as <c>host:port</c>.</param>
/// <param name="HttpAddress">Where it serves health and metrics, as <c>host:port</c>; empty if nowhere.</param>
/// <param name="Version">The version of its program, with the feature levels that it speaks; see <see cref="FeatureLevels"/>.</param>
/// <param name="DirectoryId">The id of its data directory; another after the disk was replaced.</param>
[WireRecord]
internal sealed partial record BrokerInfo(
    int BrokerId, string ClientHost, int ClientPort, string PeerAddress, string HttpAddress, string Version, long DirectoryId)
{
    /// <summary>
    /// The metadata entry that first named this data directory. Replicas placed on the broker before it were in an
    /// earlier directory: what they knew is lost, and this one must not speak in their name.
    /// </summary>
    [WireIgnore]
    public LogIndex DirectorySince { get; init; }

    /// <summary>The version of its program alone.</summary>
    public string Program => FeatureLevels.Read(Version).Program;

    /// <summary>The feature levels that it has announced.</summary>
    public FeatureLevels Levels => FeatureLevels.Read(Version).Levels;

    /// <summary>Whether it reports paths, checksums and disk usage. That also works while an upgrade is held.</summary>
    public bool AnswersChecks => Levels.Highest >= FeatureLevel.TieringOff;

    /// <summary>What it is for; set by an operator, and kept when it registers again.</summary>
    [WireIgnore]
    public BrokerState State { get; init; }

    /// <summary>Which brokers are lost together, such as a rack or a zone, by its own setting; empty where that says nothing.</summary>
    [WireOptional]
    public string Rack { get; init; } = string.Empty;

    /// <summary>Where Kafka clients connect, as <c>host:port</c>; empty without that listener.</summary>
    [WireOptional]
    public string KafkaAddress { get; init; } = string.Empty;

    /// <summary>The racks that its own setting prefers for the cluster's leaders, separated by commas.</summary>
    [WireOptional]
    public string LeaderRacks { get; init; } = string.Empty;
}
