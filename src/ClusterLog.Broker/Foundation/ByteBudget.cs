namespace ClusterLog.Broker.Foundation;

/// <summary>A bound on bytes held at a time, over the whole broker. Safe to use from any thread.</summary>
internal sealed class ByteBudget
{
    private readonly long _bytesMax;
    private long _taken;

    public ByteBudget(long bytesMax)
    {
        _bytesMax = bytesMax;
    }

    public long Taken => Interlocked.Read(ref _taken);

    /// <summary>Takes bytes if there is room; a request larger than the whole budget gets through when nothing else is held.</summary>
    public bool TryTake(long bytes) => TryReplace(0, bytes);

    /// <summary>
    /// Takes <paramref name="bytes"/> in place of the <paramref name="held"/> that the caller has, which it keeps where
    /// there is no room. Nobody else gets them in between, and one that is refused fills the budget for no moment.
    /// </summary>
    public bool TryReplace(long held, long bytes)
    {
        long taken;
        do
        {
            taken = Taken;
            if (taken != held && taken - held + bytes > _bytesMax)
            {
                return false;
            }
        }
        while (Interlocked.CompareExchange(ref _taken, taken - held + bytes, taken) != taken);
        return true;
    }

    public void Give(long bytes) => Interlocked.Add(ref _taken, -bytes);
}
