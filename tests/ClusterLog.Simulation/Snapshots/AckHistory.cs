namespace ClusterLog.Simulation.Snapshots;

/// <summary>What a client knows of the records that a subscription or a snapshot has finished.</summary>
/// <param name="Sent">The offsets for which an ack was sent. All others are unfinished.</param>
/// <param name="Confirmed">The offsets whose ack has succeeded.</param>
internal sealed record AckHistory(HashSet<long> Sent, HashSet<long> Confirmed)
{
    public AckHistory Copy() => new([.. Sent], [.. Confirmed]);
}
