using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>Makes an open transaction trim the partition when it commits. Needs feature level 32.</summary>
[Command(115, Exact = true)]
internal sealed partial record HoldTrimCommand(
    [WireField(Inline = true)] ProducerEpoch Producer, [WireField(Min = 0)] long StartOffset) : IPartitionCommand;
