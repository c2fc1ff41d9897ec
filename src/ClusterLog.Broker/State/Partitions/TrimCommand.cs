using ClusterLog.Broker.State.Machines;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// Gives up the oldest records of a partition: the payload of an entry of kind Command in its group.
/// </summary>
/// <param name="StartOffset">
/// The oldest offset to keep. One below the present start changes nothing; one above the high watermark, as of the
/// command's own entry, means the high watermark.
/// </param>
[Command(1)]
internal readonly partial record struct TrimCommand([WireField(Min = 0)] long StartOffset) : IPartitionCommand;
