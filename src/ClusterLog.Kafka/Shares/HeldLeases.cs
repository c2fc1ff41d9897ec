namespace ClusterLog.Kafka.Shares;

/// <summary>Adjacent records of one lease.</summary>
/// <param name="End">Exclusive.</param>
/// <param name="ExpiresAt">In milliseconds of this broker's monotonic clock.</param>
internal readonly record struct HeldLease(long First, long End, ulong Token, long ExpiresAt)
{
    public int Count => (int)(End - First);
}

/// <summary>
/// The leases that a share session holds in one partition. Acknowledgements name only offsets, so the broker has to
/// remember the tokens. Not thread safe.
/// </summary>
internal sealed class HeldLeases
{
    // Invariant: ascending and disjoint.
    private readonly List<HeldLease> _leases = [];

    public int Count => _leases.Count;

    /// <summary>Replaces whatever was held at these offsets.</summary>
    public void Add(HeldLease lease)
    {
        var (index, count) = Isolate(lease.First, lease.End);
        _leases.RemoveRange(index, count);
        _leases.Insert(index, lease);
    }

    /// <summary>The parts of the leases that lie in a range, by offset.</summary>
    public IEnumerable<HeldLease> Find(long first, long end)
    {
        for (var i = IndexOf(first); i < _leases.Count && _leases[i].First < end; i++)
        {
            var lease = _leases[i];
            yield return lease with { First = Math.Max(lease.First, first), End = Math.Min(lease.End, end) };
        }
    }

    /// <summary>Removes a lease, except for the records that were leased again since.</summary>
    public void Remove(HeldLease lease)
    {
        var (index, count) = Isolate(lease.First, lease.End);
        for (var i = index + count - 1; i >= index; i--)
        {
            if (_leases[i].Token == lease.Token)
            {
                _leases.RemoveAt(i);
            }
        }
    }

    public void RemoveExpired(long now) => _leases.RemoveAll(lease => lease.ExpiresAt <= now);

    /// <summary>Splits leases at both ends of a range, and returns the position of those within it.</summary>
    private (int Index, int Count) Isolate(long first, long end)
    {
        var index = SplitAt(first);
        return (index, SplitAt(end) - index);
    }

    /// <summary>Returns the index of the first lease that starts at or after the offset.</summary>
    private int SplitAt(long offset)
    {
        var index = IndexOf(offset);
        if (index == _leases.Count || _leases[index].First >= offset)
        {
            return index;
        }

        _leases.Insert(index + 1, _leases[index] with { First = offset });
        _leases[index] = _leases[index] with { End = offset };
        return index + 1;
    }

    /// <summary>The index of the first lease that ends after the offset.</summary>
    private int IndexOf(long offset)
    {
        var (low, high) = (0, _leases.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = _leases[middle].End <= offset ? (middle + 1, high) : (low, middle);
        }

        return low;
    }
}
