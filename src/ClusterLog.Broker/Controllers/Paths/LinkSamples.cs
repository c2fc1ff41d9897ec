namespace ClusterLog.Broker.Controllers.Paths;

/// <summary>
/// Keeps each link's best figures between two readings. A busy CPU delays most samples, and a pause in the traffic
/// lowers the rate, but only a bad link spoils all of them. Thread safe.
/// </summary>
/// <param name="links">The links to the connected peers.</param>
internal sealed class LinkSamples(Func<IEnumerable<MeasuredLink>> links)
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private readonly Lock _lock = new();
    private Dictionary<int, MeasuredLink> _best = [];

    public Task SampleAsync(CancellationToken _)
    {
        lock (_lock)
        {
            _best = links().Select(Merge).ToDictionary(static link => link.Peer);
        }

        return Task.CompletedTask;
    }

    /// <summary>The best figures since the last call.</summary>
    public MeasuredLink[] Take()
    {
        lock (_lock)
        {
            MeasuredLink[] best = [.. links().Select(Merge)];
            _best.Clear();
            return best;
        }
    }

    private MeasuredLink Merge(MeasuredLink link)
    {
        if (!_best.TryGetValue(link.Peer, out var best))
        {
            return link;
        }

        return link with
        {
            RoundTrip = best.RoundTrip < link.RoundTrip ? best.RoundTrip : link.RoundTrip,
            BytesPerSecond = Math.Max(best.BytesPerSecond, link.BytesPerSecond),
        };
    }
}

/// <summary>What the connection to a peer has measured.</summary>
/// <param name="RoundTrip">Without queueing; zero if it is not known yet.</param>
/// <param name="BytesPerSecond">Recently delivered to the peer.</param>
/// <param name="IsSaturated">Whether data has waited for the link for several seconds.</param>
internal readonly record struct MeasuredLink(int Peer, TimeSpan RoundTrip, long BytesPerSecond, bool IsSaturated);
