using ClusterLog.Broker.Foundation.Telemetry;

namespace ClusterLog.Broker.State.Queues;

/// <content>Going on elsewhere.</content>
internal sealed partial class PartitionQueue
{
    /// <summary>Makes all records from an offset on new ones again, and those before it done, if they are to be skipped.</summary>
    /// <param name="offset">One that the partition holds, or its high watermark.</param>
    /// <param name="skipsEarlier">Whether those before it are done.</param>
    /// <param name="keepsPending">Whether named consumers keep their records.</param>
    public void Seek(long offset, bool skipsEarlier, bool keepsPending = false)
    {
        // Without its run a record has no lease, and a dead one no letter: whoever comes with either is told so.
        var first = skipsEarlier ? 0 : offset;
        Runs.Remove(first, long.MaxValue);
        Aside.Remove(first, long.MaxValue);
        if (!keepsPending)
        {
            Pending?.Remove(first, long.MaxValue);
        }

        Next = skipsEarlier ? offset : Math.Min(Next, offset);
    }

    /// <summary>A <see cref="Seek"/> that skips the unfinished records below the offset, and counts them.</summary>
    /// <param name="offset">As for <see cref="Seek"/>.</param>
    /// <param name="keepsLetters">Whether the dead ones among them still get their letters.</param>
    public void SkipTo(long offset, bool keepsLetters)
    {
        var letters = keepsLetters ? FindLetters(offset, replayed: null) : [];
        var outstanding = Runs.Records - letters.Sum(static run => run.Count);
        Runs.Remove(0, offset);
        var skipped = outstanding - Runs.Records + Aside.CountIn(0, offset) + CountRecords(Next, offset);
        _counts += new QueueCounts(Purged: skipped);
        Seek(offset, skipsEarlier: true);
        letters.ForEach(Runs.Add);
    }

    /// <summary>The same for named consumers, which keep their records. Nothing is counted.</summary>
    public void SetPosition(long offset, bool keepsLetters)
    {
        var letters = keepsLetters ? FindLetters(offset, replayed: null) : [];
        Seek(offset, skipsEarlier: true, keepsPending: true);
        letters.ForEach(Runs.Add);
    }

    /// <summary>Makes exactly the records that a queue of the partition has not finished new ones.</summary>
    /// <param name="source">That queue.</param>
    /// <param name="keepsLetters">Whether the other records that are dead here still get their letters.</param>
    public void CopyUnfinished(PartitionQueue source, bool keepsLetters)
    {
        var unfinished = source.Aside.Copy();
        foreach (var run in source.Runs.InOrder.Where(static run => run.State is RunState.Leased or RunState.Waiting))
        {
            unfinished.Add(run.First, run.End);
        }

        var pending = source.Pending?.Within(source.Pending.Start, source.Next) ?? [];
        foreach (var (first, end)
            in OffsetRanges.Except(pending.Select(static run => (run.First, run.End)), Freed.Ranges))
        {
            unfinished.Add(first, end);
        }

        var letters = keepsLetters ? FindLetters(source.Next, replayed: unfinished) : [];
        Seek(source.Next, skipsEarlier: true);
        Aside.Add(unfinished);
        letters.ForEach(Runs.Add);
    }

    /// <summary>
    /// The dead records that a seek neither delivers again nor may drop. They come without their keys, because the seek
    /// releases those.
    /// </summary>
    private List<QueueRun> FindLetters(long below, OffsetSet? replayed)
    {
        List<QueueRun> letters = [];
        foreach (var run in Runs.InLetterOrder.Where(run => run.First < below))
        {
            var end = Math.Min(run.End, below);
            foreach (var part in OffsetRanges.Except([(run.First, end)], replayed?.RangesIn(run.First, end) ?? []))
            {
                letters.Add(run.Cut(part.First, part.End) with { Key = 0 });
            }
        }

        return letters;
    }
}
