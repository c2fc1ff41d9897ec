using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Queues.Pending;

namespace ClusterLog.Broker.State.Queues;

/// <content>What <see cref="PendingRules"/> needs of the queue.</content>
internal sealed partial class PartitionQueue
{
    /// <summary>The records that named consumers hold; null until the queue has had such a consumer.</summary>
    public PendingSet? Pending { get; set; }

    /// <summary>Adds to the figures that <see cref="TakeCounts"/> returns.</summary>
    public void Count(QueueCounts counts) => _counts += counts;

    /// <summary>
    /// Chooses records as <see cref="Lease"/> does, and leaves them to the caller. Hidden ones are skipped for good,
    /// and do not count against the limit.
    /// </summary>
    /// <returns>By offset.</returns>
    public List<QueueLease> Take(LeaseChange change, ulong token, long now, QueueBounds bounds)
    {
        List<QueueLease> taken = [], leases = [];
        for (var (room, skipped) = (change.RecordsMax, 1); room > 0 && skipped > 0; leases.Clear())
        {
            Lease(change with { RecordsMax = room }, token, now, bounds.PlainEnd, leases);
            var before = room;
            foreach (var lease in leases)
            {
                var end = lease.First + lease.Count;
                Runs.Remove(lease.First, end);
                foreach (var shown in bounds.Hidden?.Gaps(lease.First, end) ?? [(lease.First, end)])
                {
                    taken.Add(lease with { First = shown.First, Count = (int)(shown.End - shown.First) });
                    room -= taken[^1].Count;
                }
            }

            skipped = leases.Sum(static lease => lease.Count) - (before - room);
            if (skipped > 0)
            {
                _counts += new QueueCounts(Delivered: -skipped, Filtered: skipped);
                SkipHidden(bounds.Hidden!, change.Picks is null ? bounds.PlainEnd : Next);
            }
        }

        taken.Sort(static (a, b) => a.First.CompareTo(b.First));
        return taken;
    }

    /// <summary>Makes the done records of a range ready again, ahead of all new ones and in offset order.</summary>
    public void Requeue(long first, long end, int deliveries)
    {
        end = Math.Min(end, Next);
        List<QueueRun> runs = [];
        Runs.Peek(first, end, runs);
        var unfinished = runs.Select(static run => (run.First, run.End)).Concat(Aside.RangesIn(first, end)).Order();
        var done = OffsetRanges.Except(OffsetRanges.Except([(first, end)], unfinished), Freed.Ranges);
        foreach (var range in Delays?.WithoutCancelled(done) ?? [.. done])
        {
            Runs.Add(new QueueRun(range.First, range.End, RunState.Waiting) { At = 1, Deliveries = deliveries });
            _counts += new QueueCounts(Released: range.End - range.First);
        }
    }

    /// <summary>Skips the hidden records that are aside or next, so that a long run of them takes one step.</summary>
    private void SkipHidden(HiddenOffsets hidden, long end)
    {
        var (aside, next, first) = (Aside.Count, Next, Aside.First ?? Next);
        foreach (var range in OffsetRanges.Except([(first, next)], hidden.Gaps(first, next)))
        {
            Aside.Remove(range.First, range.End);
        }

        Next = hidden.Gaps(next, end).Select(static gap => gap.First).FirstOrDefault(Math.Max(next, end));
        _counts += new QueueCounts(Filtered: aside - Aside.Count + CountRecords(next, Next));
    }

    /// <summary>Pending records stay pending when they are trimmed. Returns how many were.</summary>
    private long TrimPendingTo(long start)
    {
        if (Pending is not { } pending || start <= pending.Start)
        {
            return 0;
        }

        var count = pending.Within(pending.Start, start).Sum(static run => run.Count);
        pending.Start = start;
        return count;
    }
}
