namespace ClusterLog.Backup;

/// <summary>The parallelism, progress and warnings of one backup command. Thread safe.</summary>
internal sealed class BackupRun(int transfers, Action<string> warn)
{
    /// <summary>For the client's frames. State is sent whole, and can exceed the default.</summary>
    public const int FrameBytesMax = 64 << 20;

    private const int CallsMax = 64;

    private readonly Lock _gate = new();
    private (string Phase, long Total, long Done, long Bytes) _progress = ("Preparing", 0, 0, 0);

    /// <summary>Runs small requests, many at a time.</summary>
    public static Task CallEachAsync<T>(IEnumerable<T> items, Func<T, CancellationToken, ValueTask> call, CancellationToken cancellationToken) =>
        Parallel.ForEachAsync(items, new ParallelOptions { MaxDegreeOfParallelism = CallsMax, CancellationToken = cancellationToken }, call);

    /// <summary>Runs transfers, few at a time because each has buffers.</summary>
    public Task ForEachAsync<T>(IEnumerable<T> items, Func<T, CancellationToken, ValueTask> transfer, CancellationToken cancellationToken) =>
        Parallel.ForEachAsync(items, new ParallelOptions { MaxDegreeOfParallelism = transfers, CancellationToken = cancellationToken }, transfer);

    public void Begin(string phase, long offsets)
    {
        lock (_gate)
        {
            _progress = (phase, offsets, 0, 0);
        }
    }

    public void Advance(long offsets, long bytes)
    {
        lock (_gate)
        {
            (_progress.Done, _progress.Bytes) = (_progress.Done + offsets, _progress.Bytes + bytes);
        }
    }

    public void Warn(string message)
    {
        lock (_gate)
        {
            warn(message);
        }
    }

    /// <summary>
    /// The current phase, the completed share of it from 0 to 1, and the bytes that it has transferred.
    /// </summary>
    public (string Phase, double Share, long Bytes) Progress()
    {
        lock (_gate)
        {
            var share = Math.Min(1, (double)_progress.Done / Math.Max(1, _progress.Total));
            return (_progress.Phase, share, _progress.Bytes);
        }
    }
}
