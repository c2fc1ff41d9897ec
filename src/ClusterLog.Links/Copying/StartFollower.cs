using ClusterLog.Links.Rounds;

namespace ClusterLog.Links.Copying;

/// <summary>
/// Decides how far a mirror partition follows the source's start offset. Where deletion is consumer progress, it waits
/// until the link has copied whatever that work produced. Times are Unix milliseconds. Not thread safe.
/// </summary>
internal sealed class StartFollower
{
    private (long Start, long SeenAtMs)? _waiting;

    /// <summary>The mirror may delete the records below this offset.</summary>
    public long Start { get; private set; }

    public void Follow(long sourceStart) => Start = Math.Max(Start, sourceStart);

    public void FollowLater(long sourceStart, long nowMs, LinkTimes link)
    {
        if (_waiting?.SeenAtMs < link.ConnectedAtMs)
        {
            _waiting = null;
        }

        if (_waiting is var (start, seenAtMs) && link.CaughtUpAtMs >= seenAtMs)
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
