namespace ClusterLog.Client.Connections;

/// <summary>
/// Tells when a gateway should give up a connection whose packets are being dropped: its own broker has lost the peer
/// at the other end, and no response has come since. One call at a time.
/// </summary>
internal sealed class PathWatch
{
    private const int SilentChecksMax = 3;

    // A connection that was made while the peer was already lost takes another path, and may be silent in a long poll.
    private bool _wasReachable;
    private int _responseCount;
    private int _silentChecks;

    /// <summary>Call it when the connection opens, and then once a second.</summary>
    public bool CheckIsBroken(bool isReachable, int responseCount)
    {
        var isSilent = !isReachable && responseCount == _responseCount;
        _silentChecks = isSilent ? _silentChecks + 1 : 0;
        _responseCount = responseCount;
        _wasReachable |= isReachable;
        return _wasReachable && _silentChecks >= SilentChecksMax;
    }
}
