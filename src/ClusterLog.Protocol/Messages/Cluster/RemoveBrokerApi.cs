using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Removes a broker that holds no replicas from the cluster. Idempotent.</summary>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
[WireRequest<RemoveBrokerResponse>(13)]
internal sealed partial record RemoveBrokerRequest(int BrokerId, int TimeoutMs);

/// <summary>The removal is committed, and the answering broker knows it.</summary>
[WireRecord]
internal sealed partial record RemoveBrokerResponse;
