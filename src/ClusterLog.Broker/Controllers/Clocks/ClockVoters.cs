namespace ClusterLog.Broker.Controllers.Clocks;

/// <summary>Whose clocks count, as this broker sees the cluster at one moment.</summary>
/// <param name="Members">The number of brokers in the cluster, this one included.</param>
/// <param name="Peers">The connected brokers that can be asked for their time.</param>
/// <param name="OldPeers">The number of connected brokers whose version cannot be asked.</param>
/// <param name="LeadsMetadata">Whether this broker is the metadata leader.</param>
internal sealed record ClockVoters(int Members, IReadOnlyList<int> Peers, int OldPeers, bool LeadsMetadata)
{
    /// <summary>
    /// A broker that knows no other member and does not lead has yet to join, or to replay its metadata.
    /// </summary>
    public int Majority => Members == 1 && !LeadsMetadata ? 2 : (Members / 2) + 1;

    /// <summary>
    /// Whether the metadata works without any peer, as in a cluster of two with one voter. In a larger cluster, such a
    /// leader is cut off and has yet to step down.
    /// </summary>
    public bool LeadsAlone => LeadsMetadata && Peers.Count == 0 && Members <= 2;

    /// <summary>
    /// How many clocks must have reached a time. Old versions abstain, or an upgrade would stop retention.
    /// </summary>
    /// <param name="clocks">How many clocks were read. Those of connected peers are waited for.</param>
    public int Quorum(int clocks) => Math.Max(Majority - OldPeers, (Math.Max(clocks, Peers.Count + 1) / 2) + 1);
}
