namespace ClusterLog.Protocol.Tracking;

/// <summary>A share of the <see cref="MemoryLimit"/> that has no setting. Keep it in a static field.</summary>
/// <param name="FullBytes">Its size with ample memory.</param>
/// <param name="BytesMin">What it needs to work, such as room for the largest request.</param>
/// <param name="AmpleBytes">The heap per broker below which it shrinks.</param>
internal sealed record MemoryShare(long FullBytes, long BytesMin, long AmpleBytes = MemoryLimit.AmpleBytes)
{
    public int Bytes => Within(MemoryLimit.Process);

    /// <summary>Whether half of the heap gives it a quarter. That leaves room for the minimums of others.</summary>
    public bool ShrinksFirst { get; init; }

    public int Within(MemoryLimit limit)
    {
        var bytes = limit.Share(FullBytes, BytesMin, AmpleBytes);
        return ShrinksFirst ? limit.Share(bytes, BytesMin, AmpleBytes) : bytes;
    }
}
