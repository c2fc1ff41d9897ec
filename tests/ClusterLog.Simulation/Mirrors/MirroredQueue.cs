using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Raft;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Transactions;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Mirrors;

/// <summary>
/// Copies the progress of a queue into one mirror partition, also ahead of the records and after the fence. Checks
/// <see cref="Invariant.CopiedProgressSkipsNothing"/>. No worker runs here, so only copies and trims move the queue.
/// </summary>
internal sealed class MirroredQueue(TransactionCalls calls, SimulatedRandom random, int index)
{
    private readonly HashSet<long> _offered = [];
    private readonly Dictionary<LogIndex, long?> _nextByEntry = [];
    private (long? Next, bool IsKnown) _atFence;

    /// <summary>Sends progress near the end of the source or of the mirror, once now and once late.</summary>
    public async Task CopyAsync(long sourceEnd, long mirrorEnd)
    {
        var next = Math.Max(0, (random.Chance(500) ? sourceEnd : mirrorEnd) - random.Next(4));
        _offered.Add(next);
        calls.SendLate(MirrorWorkload.Topic, InstallAsync);
        await calls.SendAsync(MirrorWorkload.Topic, InstallAsync);

        Task<bool> InstallAsync(TransactionRequests at)
        {
            var ids = at.Partition.Subscriptions.Select(static one => one.Id);
            var command = ProgressCommand.Combine(null, ids.ToDictionary(id => id, id => new PartitionQueue(id, next)));
            return at.AskAsync<Partition, bool>(
                static _ => true,
                (one, proposal) => one.Mirror.Install(proposal, command.Encode(), command.EndOffsetMin));
        }
    }

    /// <summary>Checks a replica's applied state.</summary>
    public void Check(Partition replica)
    {
        var (next, entry) = (replica.OpenQueues.SingleOrDefault()?.Next, replica.Replica.Applied);
        if (!_nextByEntry.TryAdd(entry, next))
        {
            Require(_nextByEntry[entry] == next, "replicas disagree", next);
            return;
        }

        var (start, end, isFenced, _) = replica.Mirror.Position;
        if (next is { } offset)
        {
            Require(offset <= end, "the queue is beyond the copied records", next);
            Require(offset == start || _offered.Contains(offset), "the source's queue was never there", next);
        }

        _atFence = isFenced && !_atFence.IsKnown ? (next, true) : _atFence;
        Require(!isFenced || _atFence.Next == next, "the queue moved after the fence", next);
    }

    private void Require(bool condition, string problem, long? next)
    {
        if (!condition)
        {
            var message = $"{MirrorWorkload.Topic}/{index}: {problem}: it is at {next}";
            throw new ViolationException($"{Invariant.CopiedProgressSkipsNothing}", message);
        }
    }
}
