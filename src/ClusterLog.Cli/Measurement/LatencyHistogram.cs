using HdrHistogram;

namespace ClusterLog.Cli.Measurement;

/// <summary>
/// A thread-safe HdrHistogram of latencies, with an exact maximum and mean. A percentile is never below the true one and at
/// most 0.1 % above it.
/// </summary>
internal sealed class LatencyHistogram
{
    /// <summary>The upper bound of (reported - true) / true.</summary>
    public const double RelativeErrorMax = 1.0 / 1024;

    // HdrHistogram 2.5 understates percentiles from 2^41 on (2.5 days of ticks), which the ages of records reach. Larger
    // values therefore go to a second histogram, in coarser units.
    private const long ValueMax = 1L << 40;
    private const long CoarseTicks = 1L << 23;

    private readonly Lock _gate = new();
    private readonly LongHistogram _fine = new(ValueMax, numberOfSignificantValueDigits: 3);
    private readonly LongHistogram _coarse = new(ValueMax, numberOfSignificantValueDigits: 3);
    private long _count;
    private long _maxTicks;
    private long _sumTicks;

    /// <summary>How many latencies were recorded.</summary>
    public long Count => Interlocked.Read(ref _count);

    /// <summary>The largest, exactly; zero when there is none.</summary>
    public TimeSpan Max => TimeSpan.FromTicks(Interlocked.Read(ref _maxTicks));

    /// <summary>The mean, exactly; zero when there is none.</summary>
    public TimeSpan Mean => Count == 0 ? TimeSpan.Zero : TimeSpan.FromTicks(Interlocked.Read(ref _sumTicks) / Count);

    /// <summary>Adds one latency; a negative one (a clock that was set back) counts as zero.</summary>
    public void Record(TimeSpan latency)
    {
        var ticks = Math.Max(0, latency.Ticks);
        lock (_gate)
        {
            var (histogram, value) = ticks < ValueMax ? (_fine, ticks) : (_coarse, ticks / CoarseTicks);
            histogram.RecordValue(value);
            _sumTicks += ticks;
            _maxTicks = Math.Max(_maxTicks, ticks);
            _count++;
        }
    }

    /// <summary>The smallest bound that at least this share of the recorded latencies does not exceed.</summary>
    /// <param name="quantile">From 0 to 1; 0.99 is the 99th percentile.</param>
    public TimeSpan Percentile(double quantile)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(quantile);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(quantile, 1);
        lock (_gate)
        {
            if (_count == 0)
            {
                return TimeSpan.Zero;
            }

            // HdrHistogram rounds to the nearest rank, which can understate a tail.
            var rank = Math.Max(1, Math.Ceiling(quantile * _count));
            var ticks = rank <= _fine.TotalCount
                ? ValueAt(_fine, rank)
                : (ValueAt(_coarse, rank - _fine.TotalCount) * CoarseTicks) + (CoarseTicks - 1);
            return TimeSpan.FromTicks(Math.Min(ticks, _maxTicks));
        }
    }

    /// <summary>
    /// The distribution, ten points for each further nine: 90 %, 99 %, 99.9 %. It ends where a single latency would decide.
    /// </summary>
    public IEnumerable<(double Quantile, TimeSpan Latency)> Curve()
    {
        const int PointsPerNine = 10;
        for (var point = 0; point <= Math.Log10(Math.Max(1, Count)) * PointsPerNine; point++)
        {
            var quantile = 1 - Math.Pow(10, -(double)point / PointsPerNine);
            yield return (quantile, Percentile(quantile));
        }
    }

    private static long ValueAt(LongHistogram histogram, double rank) =>
        histogram.GetValueAtPercentile(100 * rank / histogram.TotalCount);
}
