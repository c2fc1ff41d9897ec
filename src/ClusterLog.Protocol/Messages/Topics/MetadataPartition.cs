using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>One partition in a metadata response.</summary>
/// <param name="Partition">From 0.</param>
/// <param name="LeaderId">The broker to produce to and fetch from; 0: unknown.</param>
/// <param name="LeaderTerm">Of two responses, the one with the higher term is newer.</param>
/// <param name="Replicas">The brokers that hold the partition.</param>
[WireRecord]
internal sealed partial record MetadataPartition(
    int Partition, int LeaderId, ulong LeaderTerm, IReadOnlyList<int> Replicas);
