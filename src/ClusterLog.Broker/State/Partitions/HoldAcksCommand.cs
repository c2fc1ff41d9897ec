using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>Adds acks to an open transaction.</summary>
/// <param name="Now">The leader's time in Unix ms. A lease that has expired by then is refused.</param>
[Command(21, Exact = true, Capacity = 256)]
internal sealed partial record HoldAcksCommand(
    [WireField(Inline = true)] ProducerEpoch Producer, IReadOnlyList<HeldAck> Acks, long Now = 0) : IPartitionCommand;
