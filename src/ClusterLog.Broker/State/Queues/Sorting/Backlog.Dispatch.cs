using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues.Dispatch;

namespace ClusterLog.Broker.State.Queues.Sorting;

/// <content>
/// How many records a lease may pick, without taking other consumers' or overtaking more urgent ones.
/// </content>
internal sealed partial class Backlog
{
    /// <summary>The most records whose keys are compared for one count; each further one counts as a key.</summary>
    private const int ComparedKeysMax = 4_096;

    private readonly HashSet<ulong> _countedKeys = [];

    /// <summary>About how many records can go now; in key order, how many keys.</summary>
    public long CountReady(long now, PartitionQueue queue)
    {
        var delayed = EstimateDelayed(now);
        if (Order != QueueOrder.Key)
        {
            return Math.Max(Ready, queue.Aside.Count - delayed);
        }

        var count = _ready[0].Count;
        _countedKeys.Clear();
        foreach (var (_, _, _, key) in _ready[0].Records.Take(ComparedKeysMax))
        {
            count -= key != 0 && (!_countedKeys.Add(key) || queue.Runs.IsHeld(key)) ? 1 : 0;
        }

        return count;
    }

    /// <summary>The highest priority of the records that can go; 0 for none.</summary>
    public int HighestReady(long now, PartitionQueue queue)
    {
        PassDue(now);
        return Math.Max(0, Array.FindLastIndex(_ready, window => HasFirst(window, now, queue)));
    }

    /// <summary>
    /// The highest priority of which a ready record may be missing here; 0 for none. Nothing less urgent may go.
    /// </summary>
    /// <param name="end">Records from this offset on are not waited for.</param>
    public int HighestMissing(PriorityIndex priorities, long end, long now, PartitionQueue queue)
    {
        var displaced = HighestDisplaced(now, queue);
        var first = queue.Aside.First ?? queue.Next;
        for (var priority = _ready.Length - 1; priority > displaced && first < priorities.End; priority--)
        {
            var last = Math.Min(priorities.EndOf(priority), end);
            var window = _ready[priority];
            if (first < last
                && (NextAside(queue, window.Horizon) < last || _delayed.MayLack(last, now) || AwaitsClock(window, now)))
            {
                return priority;
            }
        }

        return displaced;
    }

    /// <summary>How many records a lease may pick while some of a priority are missing; 0 if it has to wait.</summary>
    public int RoomFrom(int missing, int room, long now, PartitionQueue queue)
    {
        PassDue(now);
        var (urgent, hasOthers) = (0, queue.Runs.NextDue <= now);
        for (var priority = 0; priority < _ready.Length; priority++)
        {
            if (HasFirst(_ready[priority], now, queue))
            {
                urgent += priority >= missing ? _ready[priority].Count : 0;
                hasOthers |= priority < missing;
            }
        }

        // Short leases of a steady trickle of urgent records would never leave room for the others.
        return urgent < room && hasOthers && _ready[missing].IsLow ? 0 : Math.Min(urgent, room);
    }

    /// <summary>The highest priority of the picks in flight that come back if due records fill their lease.</summary>
    private int HighestDisplaced(long now, PartitionQueue queue)
    {
        if (_picked.Count == 0 || queue.Runs.FirstDue(now, rankMin: 1) is not { } due)
        {
            return 0;
        }

        var rank = due.Rank;
        return _picked.Values.Max(record => record.Priority <= rank ? record.Priority : 0);
    }
}
