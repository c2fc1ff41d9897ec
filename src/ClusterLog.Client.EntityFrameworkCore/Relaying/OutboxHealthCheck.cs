using ClusterLog.Protocol.Text;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace ClusterLog.Client.EntityFrameworkCore.Relaying;

/// <summary>Reports a backlog as degraded, since restarting the application would not clear it.</summary>
internal sealed class OutboxHealthCheck(DbContext database, TimeSpan ageMax) : IHealthCheck
{
    public async Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var status = await database.Outbox().GetStatusAsync(cancellationToken).ConfigureAwait(false);
        if (status.Failed > 0)
        {
            return HealthCheckResult.Degraded($"The cluster refused {HumanFormat.Count(status.Failed, "record")}.");
        }

        return status.OldestAge > ageMax
            ? HealthCheckResult.Degraded($"The oldest pending record is {status.OldestAge.TotalSeconds:F0} s old.")
            : HealthCheckResult.Healthy();
    }
}
