using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Marks a broker as active or draining. Idempotent.</summary>
/// <param name="State">0 active; 1 draining: its replicas move away and it gets no new ones.</param>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
[WireRequest<AlterBrokerResponse>(12)]
internal sealed partial record AlterBrokerRequest(int BrokerId, int State, int TimeoutMs);

/// <summary>The change is committed, and the answering broker knows it.</summary>
[WireRecord]
internal sealed partial record AlterBrokerResponse;
