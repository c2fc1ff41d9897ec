using System.Globalization;
using ClusterLog.Chaos.Swarm.Clients;

namespace ClusterLog.Chaos.Swarm.Running;

/// <summary>Compares the brokers' counters of deleted work with the ledgers. A restart would reset them.</summary>
internal static class DeletedWorkCounters
{
    private const int AttemptsMax = 30;
    private const string Trimmed = "clusterlog_broker_queue_trimmed_total";

    private static readonly string[] Names =
    [
        Trimmed,
        "clusterlog_broker_queue_shed_total",
        "clusterlog_broker_queue_ttl_expired_total",
        "clusterlog_broker_queue_discarded_total",
    ];

    public static async Task<(bool Agrees, string Figures)> CompareAsync(
        Site site, IReadOnlyList<LaneResult> lanes, TimeProvider time, CancellationToken cancellationToken)
    {
        var min = lanes.Sum(static lane => lane.DeletedWork.Min);
        var max = lanes.Sum(static lane => lane.DeletedWork.Max);
        var trimmedMin = lanes.Sum(static lane => lane.TrimmedWork);
        using var http = HttpClients.NewHttpClient();
        var counts = await ReadAsync(http, site, cancellationToken);
        for (var attempt = 1; attempt < AttemptsMax && IsShort(); attempt++)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), time, cancellationToken);
            counts = await ReadAsync(http, site, cancellationToken);
        }

        var counted = counts.Values.Sum();
        var ofLanes = string.Join(", ", lanes.Select(static lane => lane.DeletedWork.Min));
        var text = $"the brokers counted {counted} deleted records of work; expected {min} ({ofLanes}) to {max}. "
            + $"For retention they counted {counts[Trimmed]}; expected at least {trimmedMin}";
        return (!IsShort() && counted <= max, text);

        bool IsShort() => counts.Values.Sum() < min || counts[Trimmed] < trimmedMin;
    }

    /// <summary>Each counter's sum over the brokers.</summary>
    private static async Task<Dictionary<string, double>> ReadAsync(
        HttpClient http, Site site, CancellationToken cancellationToken)
    {
        var sums = Names.ToDictionary(static name => name, static _ => 0.0);
        foreach (var broker in site.Brokers)
        {
            var metrics = await http.GetStringAsync(new Uri($"http://{broker.Http}/metrics"), cancellationToken);
            foreach (var line in metrics.Split('\n'))
            {
                // NAME{LABELS} VALUE, and perhaps a timestamp.
                if (Array.Find(Names, name => line.StartsWith(name, StringComparison.Ordinal)) is { } name)
                {
                    var rest = line[Math.Max(name.Length, line.LastIndexOf('}') + 1)..];
                    sums[name] += double.Parse(rest.Trim().Split(' ')[0], CultureInfo.InvariantCulture);
                }
            }
        }

        return sums;
    }
}
