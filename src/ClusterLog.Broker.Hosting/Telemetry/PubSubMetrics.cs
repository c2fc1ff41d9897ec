using System.Diagnostics.Metrics;

namespace ClusterLog.Broker.Hosting.Telemetry;

/// <summary>The metrics of the Google Pub/Sub gateway. Thread safe.</summary>
internal sealed class PubSubMetrics(Meter meter, string prefix)
{
    private readonly Counter<long> _calls = meter.CreateCounter<long>(
        prefix + "pubsub.calls", "{call}", "Finished Google Pub/Sub calls, by method and gRPC status.");

    private readonly UpDownCounter<long> _streams = meter.CreateUpDownCounter<long>(
        prefix + "pubsub.streams", "{stream}", "Open StreamingPull calls.");

    public void CallEnded(string method, string status) => _calls.Add(1, new("method", method), new("status", status));

    public void StreamsChanged(int change) => _streams.Add(change);
}
