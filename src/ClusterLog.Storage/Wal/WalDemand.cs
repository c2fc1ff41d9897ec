namespace ClusterLog.Storage.Wal;

/// <summary>
/// How many files the log has begun lately, and so is likely to want again soon. To delete one of those costs twice: it has to be made
/// anew, and where the file system discards what is deleted, all writes to the disk wait for that. One thread at a time.
/// </summary>
internal sealed class WalDemand(TimeProvider time)
{
    /// <summary>How long a file counts.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(15);

    private readonly Queue<long> _begunAt = new();

    /// <summary>The log wants one more.</summary>
    public void Add() => _begunAt.Enqueue(time.GetTimestamp());

    /// <summary>Those of the last <see cref="Period"/>.</summary>
    public int Count()
    {
        while (_begunAt.TryPeek(out var at) && time.GetElapsedTime(at) >= Period)
        {
            _begunAt.Dequeue();
        }

        return _begunAt.Count;
    }
}
