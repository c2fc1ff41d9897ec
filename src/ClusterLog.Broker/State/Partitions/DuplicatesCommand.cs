using ClusterLog.Broker.State.Machines;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// A producer sent a batch of which nothing was stored, since all of its message ids were there: its sequences go on behind it. The
/// payload of an entry of kind Command.
/// </summary>
/// <param name="ProducerId">The producer; 0 or more.</param>
/// <param name="Epoch">Its epoch.</param>
/// <param name="Batch">The sequences of the batch, and the offset that it would have had.</param>
internal readonly record struct DuplicatesCommand(long ProducerId, int Epoch, AppendedBatch Batch) : IPartitionCommand;
