namespace ClusterLog.Broker.Services;

/// <summary>
/// The bytes of batches that a broker has accepted lately and not yet answered. More than a few of them make nothing faster, and take memory on each
/// replica: so while the window is full, a connection that has more than its share in it is not read on (ADR 0035). Batches that have waited
/// for long count no more: they wait for something other than their turn, such as a majority that is gone. Thread safe.
/// </summary>
/// <param name="bytesMax">With more it is full.</param>
/// <param name="onWaiting">Told when a connection begins to wait.</param>
/// <param name="time">The clock.</param>
internal sealed class ProduceWindow(long bytesMax, Action onWaiting, TimeProvider time)
{
    /// <summary>A batch counts for the rest of the period in which it has come, and for the next one.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly RecentBytes _all = new();
    private readonly long _startedAt = time.GetTimestamp();

    /// <summary>With more it is full.</summary>
    public long BytesMax => bytesMax;

    public TimeProvider Time { get; } = time;

    /// <summary>What counts now.</summary>
    public long Bytes => _all.In(Now);

    /// <summary>The number of the present period.</summary>
    public long Now => Time.GetElapsedTime(_startedAt).Ticks / Period.Ticks;

    /// <inheritdoc cref="RecentBytes.Add"/>
    public void Add(long period, long bytes) => _all.Add(period, bytes);

    /// <summary>A connection begins to wait.</summary>
    public void OnWaiting() => onWaiting();
}
