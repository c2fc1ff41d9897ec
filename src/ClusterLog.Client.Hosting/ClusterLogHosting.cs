using ClusterLog.Client.Abstractions;
using ClusterLog.Client.Hosting.Dispatching;
using ClusterLog.Client.Hosting.Sending;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace ClusterLog.Client.Hosting;

/// <summary>Adds ClusterLog to a .NET generic host.</summary>
public static class ClusterLogHosting
{
    private static readonly TimeSpan HealthTimeoutDefault = TimeSpan.FromSeconds(5);
    private static readonly string[] Subsections = ["Producer", "Consumers", "Workers", "Transactions", "Clients"];

    /// <summary>Registers the client and a producer, configured from the host's <c>ClusterLog</c> section.</summary>
    public static ClusterLogBuilder AddClusterLog(this IHostApplicationBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.Services.AddClusterLogHosting(builder.Configuration.GetSection("ClusterLog"));
    }

    /// <summary>
    /// Registers the client and a producer. The host fails to start if a setting is unknown or invalid.
    /// </summary>
    /// <param name="section">The client's options, with the subsections <c>Producer</c>, <c>Consumers</c> and <c>Workers</c>.</param>
    public static ClusterLogBuilder AddClusterLogHosting(this IServiceCollection services, IConfigurationSection section)
    {
        ArgumentNullException.ThrowIfNull(section);
        return Add(services, section, key: null);
    }

    /// <summary>
    /// Adds a check that fails if no broker answers, the cluster has no controller, or a hosted consumer or worker has failed.
    /// It reports <see cref="HealthStatus.Degraded"/> while a partition has no leader.
    /// </summary>
    /// <param name="failureStatus">The status of a failed check. Default: <see cref="HealthStatus.Unhealthy"/>.</param>
    /// <param name="timeout">How long to wait for the cluster. Default: 5 s.</param>
    public static IHealthChecksBuilder AddClusterLog(
        this IHealthChecksBuilder builder,
        string name = "clusterlog",
        HealthStatus? failureStatus = null,
        IEnumerable<string>? tags = null,
        TimeSpan? timeout = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.Add(HealthCheck(name, key: null, failureStatus, tags, timeout));
    }

    internal static ClusterLogBuilder Add(IServiceCollection services, IConfigurationSection section, string? key)
    {
        ClusterLogServices.Add(
            services,
            key,
            client => StrictBinder.Bind(section, client, Subsections),
            producer => StrictBinder.Bind(section.GetSection("Producer"), producer));
        services.TryAddKeyedSingleton<IMessageSender>(key, (provider, _) => new MessageSender(
            ClusterLogServices.Resolve<IClusterLogClient>(provider, key),
            ClusterLogServices.Resolve<IProducer>(provider, key),
            ClusterLogServices.Resolve<SendPipeline>(provider, key)));
        services.TryAddKeyedSingleton(key, (provider, _) => new SendPipeline(provider, key));
        services.AddHostedService<UnusedSettings>();
        var builder = new ClusterLogBuilder(services, section, key);
        services.AddSingleton(builder);
        return builder;
    }

    internal static HealthCheckRegistration HealthCheck(
        string name,
        string? key,
        HealthStatus? failureStatus = null,
        IEnumerable<string>? tags = null,
        TimeSpan? timeout = null) =>
        new(
            name,
            services => new ClusterHealthCheck(services, key),
            failureStatus,
            tags,
            timeout ?? HealthTimeoutDefault);
}
