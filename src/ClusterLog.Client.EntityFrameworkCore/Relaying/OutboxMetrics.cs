using System.Diagnostics.Metrics;

namespace ClusterLog.Client.EntityFrameworkCore.Relaying;

/// <summary>
/// The instruments of one relay. Only the lease holder reports the gauges, so that they can be summed.
/// </summary>
internal sealed class OutboxMetrics : IDisposable
{
    private const string Prefix = "clusterlog.client.outbox.";

    private readonly Meter _meter = new(ClientTelemetry.Name);
    private readonly KeyValuePair<string, object?> _tag;
    private readonly Counter<long> _sent;
    private readonly ObservableGauge<double>[] _gauges;
    private volatile OutboxStatus? _status;

    public OutboxMetrics(string context)
    {
        _tag = new("clusterlog.outbox.context", context);
        _sent = _meter.CreateCounter<long>(Prefix + "sent", "{record}", "Records that the cluster acknowledged");
        _gauges =
        [
            Gauge("records", "{record}", "Pending records", static status => status.Pending),
            Gauge("failed", "{record}", "Records that the cluster refused", static status => status.Failed),
            Gauge("age", "s", "Age of the oldest pending record", static status => status.OldestAge.TotalSeconds),
        ];
    }

    /// <summary>Whether anything listens to the gauges. If not, the backlog need not be counted.</summary>
    public bool IsObserved => _gauges.Any(static gauge => gauge.Enabled);

    public void SetStatus(OutboxStatus? status) => _status = status;

    public void AddSent(int count) => _sent.Add(count, _tag);

    public void Dispose() => _meter.Dispose();

    private ObservableGauge<double> Gauge(string name, string unit, string text, Func<OutboxStatus, double> read)
    {
        return _meter.CreateObservableGauge(Prefix + name, Observe, unit, text);

        IEnumerable<Measurement<double>> Observe() => _status is { } status ? [new(read(status), _tag)] : [];
    }
}
