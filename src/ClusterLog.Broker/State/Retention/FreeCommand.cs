using ClusterLog.Broker.State.Machines;

namespace ClusterLog.Broker.State.Retention;

/// <summary>Deletes records in the middle of a partition, save for those that a queue is not done with as of the command's own entry.</summary>
/// <param name="Ranges">Their offsets, ascending.</param>
internal sealed record FreeCommand(IReadOnlyList<(long First, long End)> Ranges) : IPartitionCommand;
