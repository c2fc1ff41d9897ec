using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Invariants;

/// <summary>Checks <see cref="Invariant.ExpiryIsConsistent"/> on leaders.</summary>
internal sealed class ExpiryObserver : IObserver
{
    /// <inheritdoc/>
    public void OnStep(SimulatedBroker broker)
    {
        foreach (var replica in broker.ReplicaList)
        {
            if (replica is { IsReadyToServe: true, Machine: Partition partition } && FindProblem(partition) is { } problem)
            {
                throw new ViolationException(
                    nameof(Invariant.ExpiryIsConsistent),
                    $"{partition.Address}, with offsets {partition.StartOffset} to {partition.HighWatermark}, {problem}");
            }
        }
    }

    private static string? FindProblem(Partition partition) =>
        partition.Ages.Times?.Marks is [.., var last] && last.End > partition.HighWatermark ? $"has an append time for offset {last.End}"
        : partition.ExpiredTo == 0 ? null
        : partition.ExpiredTo <= partition.StartOffset || partition.ExpiredTo > partition.HighWatermark ? $"expired to {partition.ExpiredTo}"
        : partition.OpenQueues.Any(HoldsFreed) ? "has an expired record in a queue"
        : null;

    private static bool HoldsFreed(PartitionQueue queue)
    {
        // This runs after every turn, so it enumerates only what begins below the last freed offset.
        var freed = queue.Freed;
        if (freed.Contains(queue.Next))
        {
            return true;
        }

        return (queue.Runs.First < freed.End && queue.Runs.InOrder.Any(run => freed.FirstFrom(run.First) < run.End))
            || (queue.Aside.First < freed.End && queue.Aside.Ranges.Any(one => freed.FirstFrom(one.First) < one.End));
    }
}
