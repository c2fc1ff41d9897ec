using ClusterLog.Client;
using ClusterLog.Gateways;

namespace ClusterLog.Web.Ui.Cluster;

/// <summary>Cluster-wide rates and latency between two polls. A broker that restarted or missed one of them is left out.</summary>
internal sealed class Traffic(BrokerReading[] earlier, BrokerReading[] later)
{
    private readonly (BrokerReading Before, BrokerReading After, double Seconds)[] _brokers =
    [
        .. from before in earlier
           join after in later on before.Id equals after.Id
           where after.Uptime > before.Uptime
           select (before, after, (after.Uptime - before.Uptime).TotalSeconds),
    ];

    public static BrokerReading[] ReadingsOf(ClusterStatus status) =>
    [
        .. from broker in status.Brokers
           where broker is { Summary: not null, Uptime: not null }
           let totals = broker.Summary!
           select new BrokerReading(
               broker.Id.Value, broker.Uptime!.Value, totals.LogBytes,
               totals.RecordsIn, totals.BytesIn, totals.RecordsOut, totals.BytesOut,
               totals.LatencyBoundsUs, totals.LatencyCounts),
    ];

    public double PerSecond(Func<BrokerReading, long> counter) =>
        _brokers.Sum(broker => Math.Max(0, counter(broker.After) - counter(broker.Before)) / broker.Seconds);

    /// <summary>A quantile of produce latency, interpolated within its bucket as Prometheus does. 0 without requests.</summary>
    public double LatencyMicroseconds(double quantile)
    {
        var bounds = _brokers is [var first, ..] ? first.After.LatencyBoundsUs : [];
        double[] rates = [.. Enumerable.Range(0, bounds.Count + 1).Select(bucket => PerSecond(summary => summary.LatencyCounts.ElementAtOrDefault(bucket)))];
        var (rank, lower) = (quantile * rates.Sum(), 0L);
        for (var bucket = 0; bucket < bounds.Count && rank > 0; bucket++)
        {
            if (rank <= rates[bucket])
            {
                return lower + ((bounds[bucket] - lower) * rank / rates[bucket]);
            }

            (rank, lower) = (rank - rates[bucket], bounds[bucket]);
        }

        return lower;
    }
}
