namespace ClusterLog.Broker.Services;

/// <summary>A sum of bytes that count in the period in which they were added and in the next one, unless they are removed before. Thread safe.</summary>
internal sealed class RecentBytes
{
    // The latest even and the latest odd period.
    private readonly Bucket[] _buckets = [new(0), new(1)];

    /// <summary>What counts in a period, which is the present one.</summary>
    public long In(long period)
    {
        long bytes = 0;
        foreach (var bucket in _buckets)
        {
            if (bucket.Period >= period - 1)
            {
                bytes += bucket.Bytes;
            }
        }

        return bytes;
    }

    /// <summary>Adds bytes to a period; negative ones remove what was added to it.</summary>
    public void Add(long period, long bytes)
    {
        ref var slot = ref _buckets[period & 1];
        var bucket = Volatile.Read(ref slot);
        while (bucket.Period < period)
        {
            Interlocked.CompareExchange(ref slot, new(period), bucket);
            bucket = Volatile.Read(ref slot);
        }

        if (bucket.Period == period)
        {
            bucket.Add(bytes);
        }
    }

    private sealed class Bucket(long period)
    {
        private long _bytes;

        public long Period => period;

        public long Bytes => Volatile.Read(ref _bytes);

        public void Add(long bytes) => Interlocked.Add(ref _bytes, bytes);
    }
}
