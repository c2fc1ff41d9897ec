namespace ClusterLog.Broker.State.Queues.Rescheduling;

/// <summary>The due time that replaces the one in a record. Times are in Unix milliseconds.</summary>
/// <param name="ChangedAt">The time of the entry that set it.</param>
internal readonly record struct NewDueTime(long Offset, long DueAt, long ChangedAt)
{
    /// <summary>When the record starts to age. A due time in the past must not make it overdue at once.</summary>
    public long AgesFrom => Math.Max(DueAt, ChangedAt);
}
