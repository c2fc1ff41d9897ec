using ClusterLog.Links.Sources;

namespace ClusterLog.Links.Copying;

/// <summary>
/// Keeps a fetch's memory, and counts it against the broker's budget, until the last partition has copied its
/// batches. Its creator holds the first reference. Thread safe.
/// </summary>
internal sealed class SharedFetch
{
    private readonly SourceFetch _fetch;
    private readonly CopyMemory _memory;
    private int _references = 1;

    public SharedFetch(SourceFetch fetch, CopyMemory memory)
    {
        (_fetch, _memory) = (fetch, memory);
        BatchBytes = fetch.Partitions.Sum(static partition => partition.Batches?.Sum(static one => one.Length) ?? 0);
        Bytes = Math.Max(BatchBytes, fetch.WireBytes);
        memory.Held.Add(Bytes);
    }

    public long BatchBytes { get; }

    public long Bytes { get; }

    public bool ChecksTopicIds => _fetch.ChecksTopicIds;

    public object? Connection => _fetch.Connection;

    public void Retain() => Interlocked.Increment(ref _references);

    public void Release()
    {
        if (Interlocked.Decrement(ref _references) == 0)
        {
            _fetch.Dispose();
            _memory.Held.Give(Bytes);
        }
    }
}
