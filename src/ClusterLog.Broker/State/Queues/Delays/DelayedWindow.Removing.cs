using ClusterLog.Broker.State.Queues.Sorting;

namespace ClusterLog.Broker.State.Queues.Delays;

/// <content>Records that were cancelled or rescheduled.</content>
internal sealed partial class DelayedWindow
{
    private static readonly EqualityComparer<SortedRecord> SameOffset =
        EqualityComparer<SortedRecord>.Create(static (a, b) => a.Offset == b.Offset);

    /// <summary>
    /// Takes a record out if it is in memory, so that counts and peeks do not show it. Deliveries do not depend on
    /// this: a record that stays in the timetable is checked when its old time comes.
    /// </summary>
    public void Remove(long offset) => _records.Remove(new SortedRecord(offset), out _, out _, SameOffset);
}
