using ClusterLog.Broker.State.Machines;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// A producer sent a batch of which nothing was stored, since all of its message ids were there: its sequences go on behind it. The
/// payload of an entry of kind Command.
/// </summary>
/// <param name="ProducerId">The producer; 0 or more.</param>
/// <param name="Epoch">Its epoch.</param>
/// <param name="Batch">The sequences of the batch, and the offset that it would have had.</param>
[Command(7)]
internal readonly partial record struct DuplicatesCommand(
    [WireField(Min = 0)] long ProducerId,
    [WireField(Min = 0)] int Epoch,
    [WireField(Inline = true)] AppendedBatch Batch) : IPartitionCommand;
