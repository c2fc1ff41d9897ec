using System.Diagnostics.Metrics;

namespace ClusterLog.Broker.Hosting.Telemetry;

/// <summary>The metrics of the Kinesis gateway. Its records count as native ones too. Thread safe.</summary>
internal sealed class KinesisMetrics(Meter meter, string prefix)
{
    private readonly Counter<long> _requests = meter.CreateCounter<long>(
        prefix + "kinesis.requests", "{request}", "Kinesis requests, by action and result: ok or the error's name.");

    private readonly UpDownCounter<long> _subscriptions = meter.CreateUpDownCounter<long>(
        prefix + "kinesis.subscriptions", "{subscription}", "Open SubscribeToShard responses.");

    public void CountRequest(string action, string result) =>
        _requests.Add(1, new("action", action), new("result", result));

    public void AddSubscriptions(int change) => _subscriptions.Add(change);
}
