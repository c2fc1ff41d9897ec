using ClusterLog.Broker.Foundation.Telemetry;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Hosting.Sockets;

/// <summary>Counts every refused connection, and logs at most once in ten seconds per listener and reason. Thread safe.</summary>
internal sealed class ConnectionRefusals(BrokerMetrics metrics, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly Dictionary<(string Listener, string Reason), long> _loggedAt = [];

    public void OutOfDescriptors(string listener, int limit)
    {
        if (CountAndCheckLogDue(listener, "open_files"))
        {
            logger.RefusedForDescriptors(listener, limit);
        }
    }

    public void OverLimit(string listener, string setting, int limit)
    {
        if (CountAndCheckLogDue(listener, "too_many"))
        {
            logger.RefusedForLimit(listener, setting, limit);
        }
    }

    private bool CountAndCheckLogDue(string listener, string reason)
    {
        metrics.ConnectionClosedByBroker(reason);
        lock (_gate)
        {
            if (_loggedAt.TryGetValue((listener, reason), out var at) && time.GetElapsedTime(at) < LogInterval)
            {
                return false;
            }

            _loggedAt[(listener, reason)] = time.GetTimestamp();
            return true;
        }
    }
}
