namespace ClusterLog.Chaos.Workloads;

/// <summary>One partition's acknowledgements in a window of time, in milliseconds.</summary>
/// <param name="GapMs">The longest time between two acknowledgements.</param>
internal sealed record AckFigures(double P99Ms, double MaxMs, double GapMs);

/// <summary>Collects the producers' results while a scenario runs. Thread safe.</summary>
internal sealed class AckWindow
{
    private readonly Lock _lock = new();
    private readonly List<(int Partition, long Latency, long Gap)> _acks = [];
    private readonly Dictionary<int, long> _lastAt = [];

    public int Acknowledged { get; private set; }

    public int Failed { get; private set; }

    /// <summary>Records one result. Times are in microseconds.</summary>
    public void Add(int partition, long sentAt, long now, bool isAcknowledged)
    {
        lock (_lock)
        {
            if (!isAcknowledged)
            {
                Failed++;
                return;
            }

            Acknowledged++;
            _acks.Add((partition, now - sentAt, now - _lastAt.GetValueOrDefault(partition, now)));
            _lastAt[partition] = now;
        }
    }

    /// <summary>Returns the figures by partition since the previous call.</summary>
    public Dictionary<int, AckFigures> Take()
    {
        lock (_lock)
        {
            var figures = _acks.GroupBy(static ack => ack.Partition).ToDictionary(static acks => acks.Key, static acks =>
            {
                long[] latencies = [.. acks.Select(static ack => ack.Latency).Order()];
                return new AckFigures(Judging.Quantiles.Of(latencies, 0.99) / 1e3, latencies[^1] / 1e3, acks.Max(static ack => ack.Gap) / 1e3);
            });
            _acks.Clear();
            return figures;
        }
    }
}
