using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace ClusterLog.Client.Hosting;

/// <summary>Checks the hosted handlers and the cluster. An exception counts as a failure.</summary>
internal sealed class ClusterHealthCheck(IServiceProvider services, string? key) : IHealthCheck
{
    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var handlers = services.GetServices<IHostedService>().OfType<HandlerService>();
        if (handlers.FirstOrDefault(service => service.Key == key && service.Failure is not null) is { } failed)
        {
            return new HealthCheckResult(context.Registration.FailureStatus, $"The {failed.Name} has failed.", failed.Failure);
        }

        var client = ClusterLogServices.Resolve<ClusterLogClient>(services, key);
        try
        {
            return await CheckClusterAsync(client, context, cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            var brokers = string.Join(", ", client.Options.Bootstrap);
            return new HealthCheckResult(context.Registration.FailureStatus, $"No answer in time from {brokers}.");
        }
    }

    private static async Task<HealthCheckResult> CheckClusterAsync(
        ClusterLogClient client, HealthCheckContext context, CancellationToken cancellationToken)
    {
        var brokers = await client.Admin.ListBrokersAsync(cancellationToken).ConfigureAwait(false);
        if (!brokers.Any(static broker => broker.IsController))
        {
            return new HealthCheckResult(context.Registration.FailureStatus, "The cluster has no controller.");
        }

        var topics = await client.Admin.ListTopicsAsync(cancellationToken).ConfigureAwait(false);
        var leaderless = topics.Sum(static topic => topic.LeaderlessPartitions);
        return leaderless == 0 ? HealthCheckResult.Healthy() : HealthCheckResult.Degraded($"Partitions without a leader: {leaderless}.");
    }
}
