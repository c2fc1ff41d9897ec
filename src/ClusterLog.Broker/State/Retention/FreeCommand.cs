using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Retention;

/// <summary>Deletes records in the middle of a partition, save for those that a queue is not done with as of the command's own entry.</summary>
/// <param name="Ranges">Their offsets, ascending.</param>
[Command(8)]
internal sealed partial record FreeCommand(
    [WireCodec(typeof(QueueRangesCodec))] IReadOnlyList<(long First, long End)> Ranges) : IPartitionCommand;
