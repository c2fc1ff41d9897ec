namespace ClusterLog.Broker.Controllers.Paths;

/// <summary>
/// Keeps a broker's leaderships from oscillating: it counts as slow only once that has lasted, and has to be fast for
/// twice as long after each relapse. Pure, with one owner.
/// </summary>
internal sealed class SlownessState
{
    public static readonly TimeSpan SlowTimeMin = TimeSpan.FromSeconds(6);
    public static readonly TimeSpan FastTimeMin = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan FastTimeMax = TimeSpan.FromMinutes(16);

    /// <summary>A broker that becomes slow again within this time has relapsed.</summary>
    private static readonly TimeSpan RelapseTimeMax = TimeSpan.FromHours(1);

    private TimeSpan _fastTime = FastTimeMin;
    private TimeSpan? _differsSince;
    private TimeSpan? _recoveredAt;

    /// <summary>Null while the broker may lead.</summary>
    public Slowness? Current { get; private set; }

    /// <param name="found">What <see cref="SlowLinkRule"/> says now.</param>
    /// <param name="now">A monotonic time.</param>
    public void Note(Slowness? found, TimeSpan now)
    {
        if ((found is null) == (Current is null))
        {
            // A thin broker stays thin until it recovers, or it would stop measuring its links.
            if (Current is not { IsThin: true } || found is { IsThin: true })
            {
                Current = found;
            }

            _differsSince = null;
            return;
        }

        _differsSince ??= now;
        if (now - _differsSince < (found is null ? _fastTime : SlowTimeMin))
        {
            return;
        }

        Current = found;
        _differsSince = null;
        if (found is null)
        {
            _recoveredAt = now;
        }
        else if (now - _recoveredAt < RelapseTimeMax)
        {
            _fastTime = TimeSpan.FromTicks(Math.Min(2 * _fastTime.Ticks, FastTimeMax.Ticks));
        }
        else
        {
            _fastTime = FastTimeMin;
        }
    }
}
