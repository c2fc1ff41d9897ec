using System.Collections.Concurrent;

namespace ClusterLog.Protocol.Tracking;

/// <summary>
/// The topics and queues that one connection has used recently. Thread safe. Recording a known use, or any use while
/// the table is full, allocates nothing, takes no lock and reads no clock.
/// </summary>
internal sealed class RecentUses
{
    /// <summary>Further uses only set <see cref="IsTruncated"/>. Concurrent calls can add a few more.</summary>
    public const int CountMax = 256;

    /// <summary>A use is forgotten after so many calls of <see cref="Age"/> without being recorded.</summary>
    public const int RoundsMax = 13;

    private ConcurrentDictionary<ResourceUse, Entry>? _entries;
    private int _count;
    private int _truncatedRounds;

    /// <summary>Whether a recent use found no room.</summary>
    public bool IsTruncated => _truncatedRounds > 0;

    public IEnumerable<ResourceUse> All => _entries?.Select(static pair => pair.Key) ?? [];

    /// <param name="use">An authorized use of a resource that exists, which bounds the length of its names.</param>
    public void Record(in ResourceUse use)
    {
        var entries = _entries
            ?? LazyInitializer.EnsureInitialized(ref _entries, static () => new(concurrencyLevel: 1, capacity: 1));
        if (entries.TryGetValue(use, out var known))
        {
            known.IdleRounds = 0;
        }
        else if (_count >= CountMax)
        {
            _truncatedRounds = RoundsMax;
        }
        else if (entries.TryAdd(use, new()))
        {
            Interlocked.Increment(ref _count);
        }
    }

    /// <summary>Starts a new round. A use that is recorded just as it expires returns with its next request.</summary>
    public void Age()
    {
        _truncatedRounds = Math.Max(0, _truncatedRounds - 1);
        RemoveAll(static entry => ++entry.IdleRounds >= RoundsMax);
    }

    public void Clear() => RemoveAll(static _ => true);

    private void RemoveAll(Predicate<Entry> isExpired)
    {
        if (_count == 0)
        {
            return;
        }

        foreach (var (use, entry) in _entries!)
        {
            if (isExpired(entry) && _entries.TryRemove(use, out _))
            {
                Interlocked.Decrement(ref _count);
            }
        }
    }

    private sealed class Entry
    {
        public int IdleRounds { get; set; }
    }
}
