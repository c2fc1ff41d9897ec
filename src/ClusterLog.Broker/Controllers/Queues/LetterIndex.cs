using ClusterLog.Broker.State.Queues;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>
/// Remembers whose dead letter each record of a partition is, in one bit per record, so that counting reads a record
/// only once. It is a cache of the committed log and no replicated state. Thread safe.
/// </summary>
internal sealed class LetterIndex
{
    /// <summary>
    /// Any producer can write the header. Beyond this many names, only existing subscriptions are added.
    /// </summary>
    private const int SourcesMax = 10_000;

    private readonly Lock _gate = new();
    private readonly OffsetSet _read = new();
    private readonly Dictionary<string, OffsetSet> _bySource = [];
    private long _start;

    /// <summary>The offsets that were read, and those of them that hold a source's letters.</summary>
    /// <param name="source">The subscription's name.</param>
    /// <param name="start">The partition's first offset. Everything below it is forgotten.</param>
    public (OffsetSet Read, OffsetSet Letters) Copy(string source, long start)
    {
        lock (_gate)
        {
            if (start > _start)
            {
                TrimTo(start);
            }

            return (_read.Copy(), _bySource.GetValueOrDefault(source)?.Copy() ?? new OffsetSet());
        }
    }

    public void AddLetter(string source, long offset, bool sourceExists)
    {
        lock (_gate)
        {
            if (!_bySource.TryGetValue(source, out var letters) && (sourceExists || _bySource.Count < SourcesMax))
            {
                _bySource.Add(source, letters = new OffsetSet());
            }

            letters?.Add(offset, offset + 1);
        }
    }

    /// <summary>Call it after adding the letters among these offsets.</summary>
    public void MarkRead(IEnumerable<long> offsets)
    {
        lock (_gate)
        {
            foreach (var offset in offsets)
            {
                _read.Add(offset, offset + 1);
            }
        }
    }

    private void TrimTo(long start)
    {
        _start = start;
        _read.Remove(0, start);
        foreach (var (source, letters) in _bySource)
        {
            letters.Remove(0, start);
            if (letters.Count == 0)
            {
                _bySource.Remove(source);
            }
        }
    }
}
