using ClusterLog.Storage.Payloads;

namespace ClusterLog.Storage;

/// <content>
/// What leaves memory: entries that are in segments, the oldest first, over all logs of the broker. The age of an entry
/// is how many bytes have come into memory since, its own and those of any log: those younger than the budget always fit. To let go
/// is to give back a share of the payload's memory: nothing is copied, and whoever still writes, sends or reads the entry has
/// one too.
/// </content>
internal sealed partial class PartitionLog
{
    // So that a small budget is not spent on what a few blocks have beside their entries.
    private const long BlocksBytes = 32L << 20;

    /// <summary>
    /// Gets the shares of payloads that leave memory, from the owner, who gives them back once nobody on its thread looks at
    /// what it has read of this log any more. Null: they are given back at once.
    /// </summary>
    public List<PayloadSlice>? Leaving { get; set; }

    /// <summary>Whether entries of this log are in memory.</summary>
    public bool IsInMemory => _tail.Count > 0;

    /// <summary>
    /// So many bytes can come into memory, of any log, before <see cref="EvictOld"/> may have something to do here; 0 where it may now.
    /// Whatever happens to this log meanwhile does not bring that closer.
    /// </summary>
    public long BytesUntilOld
    {
        get
        {
            var now = _engine.Counters.TailArrived;
            var leaves = (IsInMemory ? _tail.FirstArrival : now) + _engine.Options.TailBytesMax;
            var goesToSegments = (_tail.Contains(_handedOver.Next) ? _tail.ArrivalAt(_handedOver.Next) : now) + HandOverAge;
            return Math.Max(0, Math.Min(leaves, goesToSegments) - now);
        }
    }

    // Of many busy logs none may have enough for a segment write before all together have filled the memory.
    private long HandOverAge => Math.Max(_engine.Options.TailBytesMax / 2, BlocksBytes);

    /// <summary>
    /// Lets go of this log's entries that are in segments and older than the budget, while memory is over it; and of those
    /// that are much older than the budget in any case: what came with them is gone, and they would keep whole blocks of
    /// memory for themselves. Entries whose turn to leave comes soon are sent to segments, however few they are.
    /// </summary>
    public void EvictOld()
    {
        var budget = _engine.Options.TailBytesMax;
        Evict(budget, budget);
        Evict(long.MinValue, (2 * budget) + BlocksBytes);
        if (_waitingBytes > 0 && _engine.Counters.TailArrived - _tail.ArrivalAt(_handedOver.Next) >= HandOverAge)
        {
            HandOver();
        }
    }

    /// <summary>The log is removed: the memory of its payloads may be used again, without waiting for a full collection.</summary>
    internal void EvictAll()
    {
        while (_tail.Count > 0)
        {
            CountGone(_tail.RemoveFirst(Leaving));
        }
    }

    // Whoever drives the logs evicts the oldest of all once they have taken in what has come (EvictOld). This one holds the
    // line where one append brings much at a time, or where nobody does.
    private void EvictWhileFarOver() => Evict(_engine.Options.TailBytesMax + (_engine.Options.TailBytesMax / 8), ageMin: 0);

    private void Evict(long bytesMax, long ageMin)
    {
        var counters = _engine.Counters;
        if (_tail.Count == 0 || counters.TailBytes <= bytesMax)
        {
            return;
        }

        var segmented = _progress.Segments.LastIndex;
        while (_tail.Count > 0
            && _tail.FirstIndex <= segmented
            && counters.TailBytes > bytesMax
            && counters.TailArrived - _tail.FirstArrival >= ageMin)
        {
            CountGone(_tail.RemoveFirst(Leaving));
        }
    }
}
