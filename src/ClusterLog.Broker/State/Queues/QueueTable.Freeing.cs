using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Queues;

/// <content>Records that all queues are done with, behind others that some are not.</content>
internal sealed partial class QueueTable
{
    /// <summary>Those that are deleted for that. None of them is outstanding or aside in any queue, or the next of one.</summary>
    public FreedOffsets Freed
    {
        get;
        set
        {
            field = value;
            foreach (var queue in _queues.Values)
            {
                queue.Freed = value;
            }
        }
    } = FreedOffsets.None;

    /// <summary>The first <see cref="FreedOffsets.RangesMax"/> ranges within another that all queues are done with, freed or not.</summary>
    public List<(long First, long End)> FindDone(long first, long end)
    {
        end = Queues.Aggregate(end, static (least, queue) => Math.Min(least, queue.Next));
        if (first >= end)
        {
            return [];
        }

        var aside = new OffsetSet();
        foreach (var queue in Queues)
        {
            aside.Add(queue.Aside);
        }

        var pending = Queues.SelectMany(queue => queue.Pending?.Within(first, end) ?? []);
        var outstanding = Queues.SelectMany(static queue => queue.Runs.InOrder)
            .Select(static run => (run.First, run.End))
            .Concat(pending.Select(static run => (run.First, run.End)))
            .Order();
        return [.. OffsetRanges.Except(OffsetRanges.Except([(first, end)], aside.Ranges), outstanding).Take(FreedOffsets.RangesMax)];
    }

    /// <summary>Applies an <see cref="Retention.ExpireCommand"/>.</summary>
    /// <param name="subscription">The subscription that drops the records; zero to free them, done or not.</param>
    /// <param name="ranges">Ascending, within the partition's bounds.</param>
    public void Expire(LogIndex subscription, IEnumerable<(long First, long End)> ranges)
    {
        Forget();
        if (subscription == LogIndex.Zero)
        {
            var admitted = Freed.Admit(ranges).ToList();
            foreach (var queue in Queues)
            {
                admitted.ForEach(range => queue.Expire(range.First, range.End));
                Note(queue);
            }

            Freed = Freed.With(admitted);
        }
        else if (Find(subscription) is { } queue)
        {
            foreach (var (first, end) in ranges)
            {
                queue.Shed(first, end);
            }

            Note(queue);
        }
    }

    /// <summary>Takes over another table's queues and freed records. Queues that it lacks stay.</summary>
    /// <param name="start">The partition's start offset.</param>
    public void Install(QueueTable copy, long start)
    {
        foreach (var queue in copy.Queues)
        {
            // The copy may be older than what has been deleted here.
            queue.TrimTo(start);
            foreach (var (first, end) in OffsetRanges.Intersect(Freed.Ranges, [(0, queue.Next)]))
            {
                queue.Expire(first, end);
            }

            _queues.Remove(queue.Subscription);
            Add(queue);
        }

        Expire(LogIndex.Zero, copy.Freed.From(start).Ranges);
        if (copy.Delays is { } delays)
        {
            InstallDelays(delays);
        }
    }

    /// <summary>Frees records, as far as all queues are done with them still: some may have gone back, or begun, since that was seen.</summary>
    /// <param name="ranges">Ascending.</param>
    /// <param name="bounds">Those of the partition.</param>
    public void Free(IReadOnlyList<(long First, long End)> ranges, in QueueBounds bounds)
    {
        if (Count > 0 && ranges.Count > 0)
        {
            var done = FindDone(Math.Max(bounds.StartOffset, ranges[0].First), bounds.HighWatermark);
            Freed = Freed.With(OffsetRanges.Intersect(ranges, done));
        }
    }
}
