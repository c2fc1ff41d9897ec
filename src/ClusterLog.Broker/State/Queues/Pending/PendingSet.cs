namespace ClusterLog.Broker.State.Queues.Pending;

/// <summary>
/// The named consumers of one queue and the records that they hold. Replicated; owned by the group's shard.
/// </summary>
/// <remarks>
/// Runs never overlap, and adjacent ones that are alike are merged. The set is independent of the rest of the queue: a
/// pending record can lie below the partition's start or, after a rewind, also be waiting for delivery.
/// </remarks>
internal sealed class PendingSet
{
    private readonly SortedSet<PendingRun> _runs = new(PendingRun.ByOffset);
    private readonly SortedDictionary<string, PendingHolder> _holders = new(StringComparer.Ordinal);

    /// <summary>The number of pending records, including those that are gone.</summary>
    public long Count { get; private set; }

    /// <summary>The partition's start offset. Records below it are gone.</summary>
    public long Start { get; set; }

    /// <summary>A counter of delivered records that users can set; -1 until it has a value.</summary>
    public long RecordsRead { get; set; } = -1;

    public PendingReceipts Receipts { get; } = new();

    /// <summary>By name.</summary>
    public IReadOnlyCollection<PendingHolder> Holders => _holders.Values;

    /// <summary>The lowest pending offset; -1 for none.</summary>
    public long Lowest => _runs.Min?.First ?? -1;

    /// <summary>One past the highest pending offset; 0 for none.</summary>
    public long End => _runs.Max?.End ?? 0;

    public PendingHolder? FindHolder(string name) => _holders.GetValueOrDefault(name);

    /// <summary>The run that contains an offset.</summary>
    public PendingRun? Find(long offset) =>
        offset >= Lowest && offset < End && _runs.TryGetValue(PendingRun.Probe(offset), out var run) ? run : null;

    /// <summary>The runs of a range by offset, cut to it. The set must not change during the enumeration.</summary>
    public IEnumerable<PendingRun> Within(long first, long end = long.MaxValue) => PendingRun.Within(_runs, first, end);

    /// <summary>The lowest pending offset whose record is not deleted; <see cref="long.MaxValue"/> for none.</summary>
    public long FirstKept(FreedOffsets freed)
    {
        var offset = freed.Pass(Math.Max(Start, Lowest));
        while (offset < End && Find(offset) is null)
        {
            offset = freed.Pass(Within(offset).First().First);
        }

        return offset < End ? offset : long.MaxValue;
    }

    /// <summary>
    /// Finds or creates a consumer, and notes that it is active. A full table evicts the consumer that has been idle
    /// for longest among those without records. If all have records, the new one inherits the idlest one's.
    /// </summary>
    public PendingHolder Touch(string name, long now, int holdersMax)
    {
        if (FindHolder(name) is not { } holder)
        {
            var evicted = _holders.Count < holdersMax ? null : Holders.MinBy(static one => (one.Count > 0, one.SeenAt));
            _holders.Add(name, holder = new PendingHolder(name));
            if (evicted is not null)
            {
                evicted.Runs.ToList().ForEach(run => Put(run with { Holder = holder }));
                _holders.Remove(evicted.Name);
            }
        }

        holder.SeenAt = now;
        return holder;
    }

    /// <summary>Deletes a consumer and its records.</summary>
    public void Delete(PendingHolder holder)
    {
        holder.Runs.ToList().ForEach(Delete);
        _holders.Remove(holder.Name);
    }

    /// <summary>Adds records, replacing those that it has at the same offsets.</summary>
    public void Put(PendingRun run)
    {
        Remove(run.First, run.End);
        if (Find(run.First - 1) is { } before && before.IsLike(run))
        {
            Delete(before);
            run = run with { First = before.First };
        }

        if (Find(run.End) is { } after && after.IsLike(run))
        {
            Delete(after);
            run = run with { End = after.End };
        }

        Insert(run);
    }

    /// <returns>How many records of the range were pending.</returns>
    public long Remove(long first, long end)
    {
        var before = Count;
        while (first < Math.Min(end, End) && _runs.TryGetValue(PendingRun.Probe(first) with { End = end }, out var run))
        {
            Delete(run);
            if (run.First < first)
            {
                Insert(run with { End = first });
            }

            if (end < run.End)
            {
                Insert(run with { First = end });
            }
        }

        return before - Count;
    }

    /// <summary>A copy for another cluster, without the receipts.</summary>
    public PendingSet Copy()
    {
        var copy = new PendingSet { RecordsRead = RecordsRead };
        foreach (var original in Holders)
        {
            var holder = copy.Touch(original.Name, original.SeenAt, int.MaxValue);
            foreach (var run in original.Runs)
            {
                copy.Insert(run with { Holder = holder });
            }
        }

        return copy;
    }

    private void Insert(PendingRun run)
    {
        _runs.Add(run);
        run.Holder.Runs.Add(run);
        run.Holder.Count += run.Count;
        Count += run.Count;
    }

    private void Delete(PendingRun run)
    {
        _runs.Remove(run);
        run.Holder.Runs.Remove(run);
        run.Holder.Count -= run.Count;
        Count -= run.Count;
    }
}
