namespace ClusterLog.Broker.Foundation.Telemetry;

/// <summary>One reading for all instruments of a scrape. Thread safe.</summary>
internal sealed class GaugeCache(Func<BrokerGauges> read, TimeProvider time)
{
    private readonly Lock _gate = new();
    private BrokerGauges? _last;
    private long _lastRead;

    /// <summary>How old gauges may be: long enough that all instruments of one scrape share one reading.</summary>
    public static TimeSpan AgeMax { get; } = TimeSpan.FromMilliseconds(100);

    public BrokerGauges Read()
    {
        lock (_gate)
        {
            if (_last is null || time.GetElapsedTime(_lastRead) > AgeMax)
            {
                _last = read();
                _lastRead = time.GetTimestamp();
            }

            return _last;
        }
    }
}
