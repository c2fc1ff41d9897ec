using System.Collections.Concurrent;
using System.Net;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Protocol.Tracking;

/// <summary>Counts how many bytes of a budget each caller holds. Thread safe.</summary>
internal sealed class CallerShares
{
    /// <summary>Callers that hold nothing are removed whenever this many new ones have come.</summary>
    private const int CallersPerSweep = 64;

    // A caller's counter outlives its requests, so that they take no lock.
    private readonly ConcurrentDictionary<string, Counter> _held = [];
    private int _added;

    /// <summary>The callers that have a counter.</summary>
    public int Count => _held.Count;

    /// <summary>A caller is a user, or without a login, an address.</summary>
    public static string OwnerOf(string? user, IPAddress? address) =>
        user is null or SecurityNames.Anonymous ? $"{CallerNetwork.Of(address)}" : $"User:{user}";

    public long HeldBy(string owner) => _held.TryGetValue(owner, out var counter) ? counter.Bytes : 0;

    /// <summary>A negative number gives bytes back.</summary>
    public void Add(string owner, long bytes)
    {
        while (true)
        {
            var counter = _held.GetValueOrDefault(owner) ?? AddCounter(owner);
            if (counter.TryAdd(bytes))
            {
                return;
            }

            _held.TryRemove(new(owner, counter));
        }
    }

    /// <summary>
    /// The caller that holds the most, if all others together hold less than a quarter of the budget. Those others are
    /// admitted even while the budget is full, so one caller can use all of it and still cannot lock them out.
    /// </summary>
    public string? FindDominant(long bytesMax)
    {
        string? dominant = null;
        long largest = 0;
        long total = 0;
        foreach (var (owner, counter) in _held)
        {
            var bytes = counter.Bytes;
            total += bytes;
            if (bytes > largest)
            {
                dominant = owner;
                largest = bytes;
            }
        }

        return total - largest < bytesMax / 4 ? dominant : null;
    }

    /// <summary>Whether a caller is admitted although the budget is full. See <see cref="FindDominant"/>.</summary>
    public bool HasReserveFor(string owner, long bytesMax) => FindDominant(bytesMax) is { } other && other != owner;

    private Counter AddCounter(string owner)
    {
        if (Interlocked.Increment(ref _added) % CallersPerSweep == 0)
        {
            foreach (var entry in _held)
            {
                if (entry.Value.TryRetire())
                {
                    _held.TryRemove(entry);
                }
            }
        }

        return _held.GetOrAdd(owner, new Counter());
    }

    private sealed class Counter
    {
        // So far below zero that late additions cannot make it look like a count.
        private const long Retired = long.MinValue / 2;

        private long _bytes;

        public long Bytes => Math.Max(0, Volatile.Read(ref _bytes));

        /// <summary>False if it is retired, so that the bytes belong in a new counter.</summary>
        public bool TryAdd(long bytes) => Interlocked.Add(ref _bytes, bytes) > Retired / 2;

        public bool TryRetire() => Interlocked.CompareExchange(ref _bytes, Retired, 0) == 0;
    }
}
