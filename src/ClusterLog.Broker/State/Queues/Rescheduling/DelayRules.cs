using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Queues.Rescheduling;

/// <summary>
/// Applies a <see cref="DelayChange"/>. It is in time if no queue has handed the record out at its place in the log,
/// so it cannot race with a lease. A function of the replicated state and the entry alone.
/// </summary>
internal static class DelayRules
{
    /// <summary>A finished record's new due time stays this long, for retries of the call. Never change it.</summary>
    private const long RememberedMilliseconds = 3_600_000;

    /// <summary>Finished records' due times are swept when the count is a multiple of this. Never change it.</summary>
    private const int SweepCount = 1_024;

    /// <param name="now">The command's time.</param>
    public static QueueOutcome Apply(QueueTable table, DelayChange change, long now, in QueueBounds bounds)
    {
        if (Recall(table, change.Offset, change.DueAt, bounds) is { } known)
        {
            return Answer(known);
        }

        if (!IsInTime(table, change, now))
        {
            return Answer(DelayOutcome.TooLate);
        }

        var delays = table.Delays ??= new ChangedDelays();
        if (change.Cancels && delays.TryCancel(change.Offset))
        {
            foreach (var queue in table.Queues)
            {
                queue.Aside.Remove(change.Offset, change.Offset + 1);
            }

            return Answer(DelayOutcome.Cancelled);
        }

        if (!change.Cancels)
        {
            Sweep(table, delays, now, bounds.StartOffset);
            if (delays.TryReschedule(new NewDueTime(change.Offset, change.DueAt, now)))
            {
                return Answer(DelayOutcome.Rescheduled);
            }
        }

        return new QueueOutcome(ErrorCode.TooManyDelayChanges, []);
    }

    /// <summary>The answer to a repeated change, or about a record that is gone; null if there is none yet.</summary>
    /// <param name="dueAt">The new due time; 0 to cancel.</param>
    public static DelayOutcome? Recall(QueueTable table, long offset, long dueAt, in QueueBounds bounds)
    {
        if (offset >= bounds.HighWatermark || offset < bounds.StartOffset - ChangedDelays.RememberedOffsets)
        {
            return DelayOutcome.NotFound;
        }

        if (table.Delays?.Cancelled.Contains(offset) == true)
        {
            return DelayOutcome.Cancelled;
        }

        if (table.Delays?.DueAtOf(offset) == dueAt)
        {
            return DelayOutcome.Rescheduled;
        }

        return offset < bounds.StartOffset || table.Freed.Contains(offset) ? DelayOutcome.TooLate : null;
    }

    /// <summary>Whether no queue has handed out the record, or can have.</summary>
    public static bool IsInTime(QueueTable table, DelayChange change, long now)
    {
        var isDue = (table.Delays?.DueAtOf(change.Offset) ?? change.SentDueAt) <= now;
        foreach (var queue in table.Queues)
        {
            // A queue keeps nothing about a finished record, so it looks the same as one that a filter has passed over.
            // Filters change and queues seek back, so the leader's word counts only for a record that is not due yet.
            var hasPassedOver = !isDue && change.Unconcerned.Contains(queue.Subscription)
                && !queue.HasUnfinished(change.Offset, change.Offset + 1);
            var isPending = queue.Pending?.Within(change.Offset, change.Offset + 1).Any() == true;
            if (isPending || !(Awaits(queue, change.Offset) || hasPassedOver))
            {
                return false;
            }
        }

        return true;
    }

    private static bool Awaits(PartitionQueue queue, long offset) =>
        offset >= queue.Next || queue.Aside.Contains(offset);

    private static QueueOutcome Answer(DelayOutcome outcome) => new(ErrorCode.None, []) { Delay = outcome };

    /// <summary>Drops the due times that no queue waits for: old ones, and all of them if the table is full.</summary>
    private static void Sweep(QueueTable table, ChangedDelays delays, long now, long startOffset)
    {
        var isFull = delays.DueTimes.Count >= ChangedDelays.DueTimesMax;
        if (!isFull && delays.DueTimes.Count % SweepCount != 0)
        {
            return;
        }

        var oldBefore = isFull ? long.MaxValue : now - RememberedMilliseconds;
        delays.DueTimes.RemoveWhere(time => time.AgesFrom < oldBefore && !IsAwaited(time.Offset));

        // Without a queue, the first subscription is still to come.
        bool IsAwaited(long offset) => offset >= startOffset && !table.Freed.Contains(offset)
            && (table.Count == 0 || table.Queues.Any(queue => Awaits(queue, offset)));
    }
}
