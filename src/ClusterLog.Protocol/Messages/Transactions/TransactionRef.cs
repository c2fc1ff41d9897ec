using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Makes a request part of its producer's open transaction.</summary>
[WireRecord]
internal readonly partial record struct TransactionRef(long ProducerId, int Epoch);
