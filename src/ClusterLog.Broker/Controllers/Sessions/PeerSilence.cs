namespace ClusterLog.Broker.Controllers.Sessions;

/// <summary>
/// Finds the peers that have sent nothing for 6 seconds. It counts this broker's own checks and reads no clock, so a
/// pause of this broker or a jump of its clock counts as one check, and a slow broker counts slowly. Thread safe.
/// </summary>
internal sealed class PeerSilence
{
    /// <summary>Far above an election, and above the 3 seconds after which a silent link is reconnected.</summary>
    public const int ChecksMax = 24;

    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private readonly Lock _gate = new();
    private readonly Dictionary<int, (long BytesReceived, int Checks)> _peers = [];

    /// <summary>Call once per <see cref="Interval"/> for each peer.</summary>
    /// <param name="peer">The peer's id.</param>
    /// <param name="bytesReceived">The total from that peer.</param>
    public void Check(int peer, long bytesReceived)
    {
        lock (_gate)
        {
            var isSilent = _peers.TryGetValue(peer, out var last) && last.BytesReceived == bytesReceived;
            _peers[peer] = (bytesReceived, isSilent ? Math.Min(last.Checks + 1, ChecksMax) : 0);
        }
    }

    /// <summary>Starts all counts again.</summary>
    public void Reset()
    {
        lock (_gate)
        {
            _peers.Clear();
        }
    }

    public bool IsSilent(int peer)
    {
        lock (_gate)
        {
            return _peers.GetValueOrDefault(peer).Checks == ChecksMax;
        }
    }
}
