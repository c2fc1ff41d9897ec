namespace ClusterLog.Client.Connections;

/// <summary>
/// Bounds the records that several reads keep together. A read returns at least one record of any size, so its own
/// limit cannot do that. What does not fit is dropped, and read again when it is needed. Thread safe.
/// </summary>
internal sealed class ReadAllowance
{
    private const int BytesMax = 16 << 20;

    private long _bytes;

    public bool HasRoom => Volatile.Read(ref _bytes) < BytesMax;

    /// <summary>The last read may exceed the limit, so the first is always kept.</summary>
    public bool TryKeep(long bytes) => bytes == 0 || Interlocked.Add(ref _bytes, bytes) - bytes < BytesMax;
}
