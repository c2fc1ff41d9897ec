using ClusterLog.Client;
using ClusterLog.Client.Managing;

namespace ClusterLog.Web.Ui.Cluster;

/// <summary>Cluster-wide rates and latency between two polls. A broker that restarted or missed one of them is left out.</summary>
internal sealed class Traffic(ClusterStatus earlier, ClusterStatus later)
{
    private readonly (BrokerTotals Before, BrokerTotals After, double Seconds)[] _brokers =
    [
        .. from before in earlier.Brokers
           join after in later.Brokers on before.Id equals after.Id
           where before.Summary is not null && after.Summary is not null && after.Uptime > before.Uptime
           select (before.Summary!, after.Summary!, (after.Uptime - before.Uptime)!.Value.TotalSeconds),
    ];

    public double PerSecond(Func<BrokerTotals, long> counter) =>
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
