using System.Diagnostics.Metrics;

namespace ClusterLog.Client.Spool;

/// <summary>The instruments of one spool, under the client's meter name.</summary>
internal static class SpoolMetrics
{
    public static Meter Create(string directory, Func<SpoolStatus> status)
    {
        var meter = new Meter(ClientTelemetry.Name);
        meter.CreateObservableGauge("clusterlog.client.spool.records", () => Of(status().Pending), "{record}", "Pending records");
        meter.CreateObservableGauge("clusterlog.client.spool.bytes", () => Of(status().PendingBytes), "By", "Pending bytes");
        meter.CreateObservableGauge("clusterlog.client.spool.age", () => Of(status().OldestAge.TotalSeconds), "s", "Age of the oldest pending record");
        meter.CreateObservableCounter(
            "clusterlog.client.spool.rejected", () => Of(status().Rejected), "{record}", "Rejected records");
        return meter;

        Measurement<double> Of(double value) => new(value, new KeyValuePair<string, object?>("clusterlog.spool.directory", directory));
    }
}
