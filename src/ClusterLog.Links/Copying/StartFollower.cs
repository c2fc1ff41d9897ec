namespace ClusterLog.Links.Copying;

/// <summary>
/// Decides how far a mirror partition follows the source's start offset. Where deletion is consumer progress, it waits
/// until the link has copied whatever that work produced. Times are Unix milliseconds. Not thread safe.
/// </summary>
internal sealed class StartFollower
{
    /// <summary>The longest wait, which bounds the disk space while another topic of the link lags.</summary>
    public const long DelayMsMax = 3_600_000;

    private (long Start, long SeenAtMs)? _waiting;

    /// <summary>The mirror may delete the records below this offset.</summary>
    public long Start { get; private set; }

    public void Follow(long sourceStart) => Start = Math.Max(Start, sourceStart);

    public void FollowLater(long sourceStart, long nowMs, long linkCaughtUpAtMs)
    {
        if (_waiting is var (start, seenAtMs) && (linkCaughtUpAtMs >= seenAtMs || nowMs - seenAtMs >= DelayMsMax))
        {
            Follow(start);
            _waiting = null;
        }

        if (sourceStart > Start)
        {
            _waiting ??= (sourceStart, nowMs);
        }
    }
}
