namespace ClusterLog.Client.Consuming;

/// <summary>
/// The offsets ahead of a consumer that are no lag, as far as fetch responses have shown them: transaction markers,
/// aborted records, and everything from the first record of an open transaction. Thread safe.
/// </summary>
internal sealed class UncountedOffsets
{
    private readonly Lock _gate = new();

    // Ascending. Bounded by the batches that are fetched and not yet read.
    private readonly List<(long First, long End)> _empty = [];
    private long _openFrom = long.MaxValue;

    /// <summary>Notes where the oldest open transaction starts; null if there is none.</summary>
    public void SetOpenFrom(long? offset) => Volatile.Write(ref _openFrom, offset ?? long.MaxValue);

    /// <summary>Notes a batch without records. After a pause, batches are fetched a second time.</summary>
    public void AddEmpty(long first, long end)
    {
        lock (_gate)
        {
            if (_empty is [.., var last] && first <= last.End)
            {
                _empty[^1] = (last.First, Math.Max(last.End, end));
            }
            else
            {
                _empty.Add((first, end));
            }
        }
    }

    /// <summary>Forgets the batches that the consumer has passed.</summary>
    public void RemoveBelow(long position)
    {
        lock (_gate)
        {
            var passed = 0;
            while (passed < _empty.Count && _empty[passed].End <= position)
            {
                passed++;
            }

            _empty.RemoveRange(0, passed);
        }
    }

    /// <summary>How many offsets from the position to the high watermark are no lag.</summary>
    public long Count(long position, long highWatermark)
    {
        var end = Math.Min(highWatermark, Math.Max(position, Volatile.Read(ref _openFrom)));
        lock (_gate)
        {
            return highWatermark - end
                + _empty.Sum(range => Math.Max(0, Math.Min(range.End, end) - Math.Max(range.First, position)));
        }
    }
}
