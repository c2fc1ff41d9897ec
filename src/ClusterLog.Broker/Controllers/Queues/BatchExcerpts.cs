namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>What was read ahead for one queue. Immutable.</summary>
internal sealed class BatchExcerpts
{
    private readonly BatchExcerpt[] _excerpts;
    private readonly long[] _firsts;

    /// <param name="excerpts">Of one partition, each of another batch; in any order.</param>
    public BatchExcerpts(IEnumerable<BatchExcerpt> excerpts)
    {
        _excerpts = [.. excerpts.OrderBy(static excerpt => excerpt.Entry.BaseOffset)];
        _firsts = [.. _excerpts.Select(static excerpt => excerpt.Entry.BaseOffset)];
    }

    /// <summary>None.</summary>
    public static BatchExcerpts Empty { get; } = new([]);

    /// <summary>All, by offset.</summary>
    public IReadOnlyList<BatchExcerpt> All => _excerpts;

    /// <summary>The excerpt of the batch that an offset lies in, which may lack that record; null for none.</summary>
    public BatchExcerpt? Find(long offset)
    {
        var found = Array.BinarySearch(_firsts, offset);
        var at = found >= 0 ? found : ~found - 1;
        return at >= 0 && offset < _excerpts[at].Entry.NextOffset ? _excerpts[at] : null;
    }
}
