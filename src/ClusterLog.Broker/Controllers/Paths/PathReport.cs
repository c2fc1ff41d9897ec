using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Controllers.Paths;

/// <summary>
/// What two brokers tell each other while either misses a peer or knows of a broken path.
/// <code>
/// request   [110, [brokerId ...], [[from, to, isClientPort] ...]]
/// response  the same, without the kind
/// </code>
/// </summary>
/// <param name="Connected">The peers that the sender is connected to.</param>
/// <param name="Broken">The paths that the sender has found broken, and those that its peers have found.</param>
[WireRecord]
internal sealed partial record PathReport(IReadOnlyList<int> Connected, IReadOnlyList<BrokenPath> Broken)
    : IPeerMessage<PathReport>
{
    public static readonly PeerCall<PathReport, PathReport> Call = new(110);
}
