using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.Controllers.Moves;

/// <summary>Plans the moves of <c>Replication.AutoBalance</c> on the controller. One call at a time.</summary>
/// <param name="measure">Asks a broker, which may be this one. Null without an answer.</param>
internal sealed class AutoBalancer(
    ReplicationOptions options, Func<int, CancellationToken, Task<DiskUsage?>> measure, TimeProvider time)
{
    /// <summary>The pause while there are moves.</summary>
    private static readonly TimeSpan BusyInterval = TimeSpan.FromSeconds(3);

    /// <summary>The pause after a plan without moves. A plan visits every partition.</summary>
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(30);

    private HashSet<int> _reachable = [];
    private long _stableSince;
    private long _pausedAt;
    private TimeSpan _pause;

    /// <summary>Starts the wait for stable brokers anew, because this broker is not the controller.</summary>
    public void Reset() => _reachable = [];

    /// <summary>The moves to begin now. Call it about each second.</summary>
    /// <param name="gone">The unreachable brokers that are no longer waited for.</param>
    public async Task<IReadOnlyList<PlannedMove>> PlanAsync(
        MetadataSnapshot snapshot,
        HashSet<int> reachable,
        IReadOnlySet<int> gone,
        Func<int, BrokerFitness> fitnessOf,
        CancellationToken cancellationToken)
    {
        var isAwaitingBroker = reachable.Count + gone.Count < snapshot.Brokers.Count;
        if (isAwaitingBroker || !reachable.SetEquals(_reachable))
        {
            _reachable = reachable;
            _stableSince = time.GetTimestamp();
        }

        if (time.GetElapsedTime(_stableSince) < options.BalanceAfter || time.GetElapsedTime(_pausedAt) < _pause)
        {
            return [];
        }

        // The disks' figures say nothing of the bytes that are still on their way.
        if (snapshot.IsRebalancing || snapshot.ByGroup.Values.Any(static partition => partition.IsMoving))
        {
            Pause(BusyInterval);
            return [];
        }

        var disks = await TryMeasureAsync(snapshot, cancellationToken);
        var moves = disks is null ? [] : RebalancePlan.Compute(snapshot, reachable, options.MovesMax, fitnessOf, disks);
        Pause(moves.Count > 0 ? BusyInterval : IdleInterval);
        return moves;
    }

    /// <summary>Null unless every reachable broker answers, because a replica of unknown size could be huge.</summary>
    private async Task<DiskLedger?> TryMeasureAsync(MetadataSnapshot snapshot, CancellationToken cancellationToken)
    {
        Dictionary<int, DiskUsage> usage = [];
        foreach (var broker in _reachable)
        {
            if (!snapshot.Brokers[broker].AnswersChecks || await measure(broker, cancellationToken) is not { } disk)
            {
                return null;
            }

            usage[broker] = disk;
        }

        return new(usage, options.DiskPercentMax);
    }

    private void Pause(TimeSpan pause)
    {
        _pausedAt = time.GetTimestamp();
        _pause = pause < options.BalanceAfter ? pause : options.BalanceAfter;
    }
}
