using System.Globalization;
using ClusterLog.Chaos.Swarm.Clients;

namespace ClusterLog.Chaos.Swarm.Running;

/// <summary>Compares the brokers' counters of deleted work with the ledgers. A restart would reset them.</summary>
internal static class DeletedWorkCounters
{
    private const int AttemptsMax = 30;

    private static readonly string[] Names =
    [
        "clusterlog_broker_queue_trimmed_total",
        "clusterlog_broker_queue_shed_total",
        "clusterlog_broker_queue_ttl_expired_total",
        "clusterlog_broker_queue_discarded_total",
    ];

    public static async Task<(bool Agrees, string Figures)> CompareAsync(
        Site site, IReadOnlyList<LaneResult> lanes, TimeProvider time, CancellationToken cancellationToken)
    {
        var min = lanes.Sum(static lane => lane.DeletedWork.Min);
        var max = lanes.Sum(static lane => lane.DeletedWork.Max);
        using var http = HttpClients.NewHttpClient();
        var counted = await SumAsync(http, site, cancellationToken);
        for (var attempt = 1; attempt < AttemptsMax && counted < min; attempt++)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), time, cancellationToken);
            counted = await SumAsync(http, site, cancellationToken);
        }

        var ofLanes = string.Join(", ", lanes.Select(static lane => lane.DeletedWork.Min));
        var text = $"the brokers counted {counted} deleted records of work; expected {min} ({ofLanes}) to {max}";
        return (counted >= min && counted <= max, text);
    }

    private static async Task<double> SumAsync(HttpClient http, Site site, CancellationToken cancellationToken)
    {
        var sum = 0.0;
        foreach (var broker in site.Brokers)
        {
            var metrics = await http.GetStringAsync(new Uri($"http://{broker.Http}/metrics"), cancellationToken);
            foreach (var line in metrics.Split('\n'))
            {
                // NAME{LABELS} VALUE, and perhaps a timestamp.
                if (Array.Find(Names, name => line.StartsWith(name, StringComparison.Ordinal)) is { } name)
                {
                    var rest = line[Math.Max(name.Length, line.LastIndexOf('}') + 1)..];
                    sum += double.Parse(rest.Trim().Split(' ')[0], CultureInfo.InvariantCulture);
                }
            }
        }

        return sum;
    }
}
