using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Controllers.Compaction.Horizons;

/// <summary>How far one replica's log is clean.</summary>
/// <param name="Replica">Which one says so: of another incarnation it says nothing.</param>
[WireRecord]
internal readonly partial record struct CleanAnswer(
    GroupId Group, [WireField(Inline = true)] ReplicaId Replica, long CleanTo)
{
    /// <summary>For each descendant, the offset below which its records supersede none that this replica has.</summary>
    [WireOptional]
    public IReadOnlyList<(int Partition, long CleanTo)>? Descendants { get; init; }
}
