using ClusterLog.Protocol.Batches;

namespace ClusterLog.Client.Connections;

/// <summary>Estimates from handshakes how far the brokers' clocks are ahead of the local one. Thread safe.</summary>
internal sealed class ClockSkew(TimeProvider time)
{
    /// <summary>Smaller differences are not corrected.</summary>
    private const long ToleranceMilliseconds = 2_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<int, Sample> _byBroker = [];
    private volatile Sample? _reference;

    /// <summary>What to add to the local time. Follows the monotonic clock, so it stays right when the local clock is set.</summary>
    public long Milliseconds => _reference is { } sample ? SkewOf(sample) : 0;

    /// <summary>Records a handshake that has just completed.</summary>
    /// <param name="broker">The broker's id.</param>
    /// <param name="brokerTime">Its clock in Unix milliseconds; 0 if it sent none.</param>
    /// <param name="startedAt">The monotonic timestamp from before the request.</param>
    public void Add(int broker, long brokerTime, long startedAt)
    {
        if (brokerTime is <= 0 or > DeliveryAttributes.NotBeforeMax)
        {
            return;
        }

        lock (_gate)
        {
            // The closest broker counts: if any agrees with the local clock, the others are the ones that are wrong.
            _byBroker[broker] = new Sample(brokerTime, startedAt, MillisecondsSince(startedAt));
            var closest = _byBroker.Values.MinBy(sample => Math.Abs(SkewOf(sample)))!;
            _reference = SkewOf(closest) != 0 ? closest : null;
        }
    }

    // The estimate is too high by up to the round trip, so a corrected record is late rather than early.
    private long SkewOf(Sample sample)
    {
        var skew = sample.BrokerTime + MillisecondsSince(sample.StartedAt) - time.GetUtcNow().ToUnixTimeMilliseconds();
        return skew < -ToleranceMilliseconds || skew > ToleranceMilliseconds + sample.RoundTripMilliseconds ? skew : 0;
    }

    private long MillisecondsSince(long timestamp) => (long)Math.Ceiling(time.GetElapsedTime(timestamp).TotalMilliseconds);

    private sealed record Sample(long BrokerTime, long StartedAt, long RoundTripMilliseconds);
}
