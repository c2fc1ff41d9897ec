namespace ClusterLog.Replication.Foundation.Sockets;

/// <summary>
/// Lets connections that bring much wait before they read on, while the disks are behind: TCP then slows their senders down, and what is
/// yet to be written stays with those who have it in memory anyway (ADR 0032). Thread safe.
/// </summary>
/// <param name="isBehind">Whether to wait; must end without anything being read.</param>
/// <param name="pauseMax">The longest wait after one read, since what is small and urgent comes on the same connections.</param>
/// <param name="onPaused">Told when a wait begins.</param>
/// <param name="time">The clock.</param>
/// <param name="sharingMax">The longest wait is multiplied by the number of waiting connections, up to this, to bound their total rate.</param>
internal sealed class ReadThrottle(Func<bool> isBehind, TimeSpan pauseMax, Action onPaused, TimeProvider time, int sharingMax = 1)
{
    /// <summary>A read of less never waits: it has heartbeats, answers or single records, and there was no more.</summary>
    public const int BytesMin = 16 << 10;

    /// <summary>A connection is read so far from one wait to the next: its heartbeats are behind all that its socket holds.</summary>
    public const int BytesPerPause = 256 << 10;

    /// <summary>Many clients pause for up to half a second each, so that a full producer window is read within a request timeout.</summary>
    public const int ClientsSharingMax = 10;

    /// <summary>A client that sent one long frame owes a pause for each part of it, up to so many.</summary>
    public const int PausesPerReadMax = 4;

    /// <summary>How often a connection that waits looks again.</summary>
    public static readonly TimeSpan Step = TimeSpan.FromMilliseconds(2);

    /// <summary>For a peer: short, beside an election timeout.</summary>
    public static readonly TimeSpan PeerPauseMax = TimeSpan.FromMilliseconds(20);

    /// <summary>For a client, of which there may be many.</summary>
    public static readonly TimeSpan ClientPauseMax = TimeSpan.FromMilliseconds(50);

    private int _waiting;

    /// <summary>Completes when a connection may read on. Never fails.</summary>
    /// <param name="takenBytes">What it has taken in with its last read.</param>
    /// <param name="unthrottledBytes">Its count of the bytes since it last could have waited.</param>
    public Task WaitAsync(long takenBytes, ref long unthrottledBytes)
    {
        unthrottledBytes += takenBytes;
        if (takenBytes < BytesMin || unthrottledBytes < BytesPerPause)
        {
            return Task.CompletedTask;
        }

        // Peers, which share no limit, never wait longer: their heartbeats are behind the frame.
        var pauses = sharingMax > 1 ? (int)Math.Min(unthrottledBytes / BytesPerPause, PausesPerReadMax) : 1;
        unthrottledBytes = 0;
        return isBehind() ? PauseAsync(pauses * pauseMax) : Task.CompletedTask;
    }

    private async Task PauseAsync(TimeSpan limit)
    {
        onPaused();
        Interlocked.Increment(ref _waiting);
        var since = time.GetTimestamp();
        do
        {
            await Task.Delay(Step, time);
        }
        while (isBehind() && time.GetElapsedTime(since) < limit * Math.Min(Volatile.Read(ref _waiting), sharingMax));
        Interlocked.Decrement(ref _waiting);
    }
}
