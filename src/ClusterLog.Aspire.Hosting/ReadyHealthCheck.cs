using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace ClusterLog.Aspire.Hosting;

/// <summary>
/// Passes once the server has printed its ready line. A broker's HTTP probe passes earlier, before the other brokers
/// are ready and the declared topics and queues exist.
/// </summary>
internal sealed class ReadyHealthCheck(ClusterLogResource resource, ResourceLoggerService logs) : IHealthCheck
{
    private const string ReadyLine = "ClusterLog is ready";

    private volatile bool _isReady;

    public async Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        _isReady = _isReady || await logs.GetAllAsync(resource).AnyAsync(
            static lines => lines.Any(static line => line.Content.Contains(ReadyLine, StringComparison.Ordinal)),
            cancellationToken);
        return _isReady ? HealthCheckResult.Healthy() : HealthCheckResult.Unhealthy("The cluster is starting.");
    }
}
