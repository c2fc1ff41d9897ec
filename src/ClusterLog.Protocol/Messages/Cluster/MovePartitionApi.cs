using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Starts or cancels the reassignment of a partition, without waiting for it.</summary>
/// <param name="Brokers">
/// One per replica, preferred leader first. Empty: cancel, and return to the previous brokers.
/// </param>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
[WireRequest<MovePartitionResponse>(15)]
internal sealed partial record MovePartitionRequest(
    string Topic, int Partition, IReadOnlyList<int> Brokers, int TimeoutMs);

/// <summary>The partition is moving to these brokers, or is already there.</summary>
/// <param name="Brokers">The target, preferred leader first.</param>
/// <param name="IsMoving">False if already there.</param>
[WireRecord]
internal sealed partial record MovePartitionResponse(IReadOnlyList<int> Brokers, bool IsMoving);
