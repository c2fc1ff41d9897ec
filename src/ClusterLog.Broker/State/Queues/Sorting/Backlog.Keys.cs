using ClusterLog.Broker.State.Machines;

namespace ClusterLog.Broker.State.Queues.Sorting;

/// <content>Which keys have unfinished records below a split offset. Only in key order.</content>
internal sealed partial class Backlog
{
    /// <inheritdoc cref="BusyKeys.HasWaitingFor"/>
    public bool HasWaitingFor(ulong key) => _busy.HasWaitingFor(key);

    public bool IsPicked(ulong key) => _busy.IsPicked(key);

    /// <summary>Whether the ready window has all its records below an offset, or is going to read more.</summary>
    public bool HasRoomBelow(long end, PartitionQueue queue) =>
        _ready[0].IsLow || NextAside(queue, _ready[0].Horizon) >= end;

    /// <summary>
    /// The keys of the records below an offset that are outstanding, or due by a time; it stops at one more than
    /// <see cref="HeldKeys.Max"/>. Null if the log is yet to be read for some.
    /// </summary>
    /// <param name="delaysEnd">No record from this offset on has a delay.</param>
    public HashSet<ulong>? FindKeys(long end, long delaysEnd, long dueBy, PartitionQueue queue)
    {
        if (NextAside(queue, _ready[0].Horizon) < end
            || _delayed.CountUninspected(queue.Aside, Math.Min(end, delaysEnd), dueBy) > 0)
        {
            return null;
        }

        var dueSoon = _delayed.NextDue <= dueBy ? _delayed.FindDue(after: 0, dueBy, queue.Aside) : [];
        var aside = _ready[0].Records.Concat(_picked.Values).Concat(dueSoon)
            .Where(record => record.Offset < end && queue.Aside.Contains(record.Offset))
            .Select(static record => record.Key);
        var outstanding = queue.Runs.InOrder.TakeWhile(run => run.First < end).Select(static run => run.Key);
        var keys = outstanding.Concat(_busy.KeysBelow(end)).Concat(aside).Where(static key => key != 0);
        return [.. keys.Distinct().Take(HeldKeys.Max + 1)];
    }
}
