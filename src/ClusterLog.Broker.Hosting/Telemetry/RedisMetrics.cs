using System.Diagnostics.Metrics;

namespace ClusterLog.Broker.Hosting.Telemetry;

/// <summary>The metrics of the Redis gateway. Thread safe.</summary>
internal sealed class RedisMetrics(Meter meter, string prefix)
{
    private readonly Counter<long> _commands =
        meter.CreateCounter<long>(prefix + "redis.commands", "{command}", "Redis commands received, by command.");

    private readonly Counter<long> _errors = meter.CreateCounter<long>(
        prefix + "redis.errors", "{reply}", "Error replies to Redis clients, by prefix, such as ERR or NOPERM.");

    public void Received(string command, int count) =>
        _commands.Add(count, new KeyValuePair<string, object?>("command", command));

    public void Failed(string errorPrefix) => _errors.Add(1, new KeyValuePair<string, object?>("prefix", errorPrefix));
}
