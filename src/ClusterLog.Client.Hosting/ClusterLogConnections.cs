using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;

namespace ClusterLog.Client.Hosting;

/// <summary>Registers clients from connection strings, as Aspire's client integrations do. Needs no Aspire.</summary>
public static class ClusterLogConnections
{
    /// <summary>
    /// Registers the client and a producer for <c>ConnectionStrings:{connectionName}</c>, with a health check, traces
    /// and metrics. Other options come from the <c>ClusterLog</c> section. The host fails to start if the connection
    /// string is missing or invalid.
    /// </summary>
    /// <param name="configureSettings">Overrides the configured settings.</param>
    /// <param name="configureOptions">Overrides the configured options and the connection string.</param>
    public static ClusterLogBuilder AddClusterLogClient(
        this IHostApplicationBuilder builder,
        string connectionName,
        Action<ClusterLogClientSettings>? configureSettings = null,
        Action<ClusterLogClientOptions>? configureOptions = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(connectionName);
        return Add(builder, connectionName, key: null, configureSettings, configureOptions);
    }

    /// <summary>
    /// Like <see cref="AddClusterLogClient"/>, for one of several clusters. Its services, and those added to the
    /// result, have the service key <paramref name="name"/>. Other options come from <c>ClusterLog:Clients:{name}</c>.
    /// </summary>
    /// <param name="name">The service key, and the name of the connection string.</param>
    public static ClusterLogBuilder AddKeyedClusterLogClient(
        this IHostApplicationBuilder builder,
        string name,
        Action<ClusterLogClientSettings>? configureSettings = null,
        Action<ClusterLogClientOptions>? configureOptions = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(name);
        return Add(builder, name, key: name, configureSettings, configureOptions);
    }

    private static ClusterLogBuilder Add(
        IHostApplicationBuilder builder,
        string name,
        string? key,
        Action<ClusterLogClientSettings>? configureSettings,
        Action<ClusterLogClientOptions>? configureOptions)
    {
        var settings = ReadSettings(builder.Configuration, name);
        configureSettings?.Invoke(settings);

        var services = builder.Services;
        var section = builder.Configuration.GetSection(key is null ? "ClusterLog" : $"ClusterLog:Clients:{key}");
        var clusterLog = ClusterLogHosting.Add(services, section, key);
        services.AddOptions<ClusterLogClientOptions>(key)
            .Configure(options => Apply(settings.ConnectionString, name, options))
            .Configure(options => configureOptions?.Invoke(options))
            .Validate(
                static options => options.Bootstrap is { Count: > 0 },
                $"ClusterLog has no broker address. Set ConnectionStrings:{name}, or {section.Path}:Bootstrap.");

        if (!settings.DisableHealthChecks)
        {
            AddHealthCheck(services, key);
        }

        if (!settings.DisableTracing)
        {
            services.ConfigureOpenTelemetryTracerProvider(static tracing => tracing.AddSource(ClientTelemetry.Name));
        }

        if (!settings.DisableMetrics)
        {
            services.ConfigureOpenTelemetryMeterProvider(static metrics => metrics.AddMeter(ClientTelemetry.Name));
        }

        return clusterLog;
    }

    [DynamicDependency(Trimming.Options, typeof(ClusterLogClientSettings))]
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "The properties are kept, and are simple.")]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "The properties are kept, and are simple.")]
    private static ClusterLogClientSettings ReadSettings(IConfiguration configuration, string name)
    {
        var settings = new ClusterLogClientSettings();
        var section = configuration.GetSection("Aspire:ClusterLog:Client");
        section.Bind(settings);
        section.GetSection(name).Bind(settings);
        settings.ConnectionString = configuration.GetConnectionString(name) ?? settings.ConnectionString;
        return settings;
    }

    private static void Apply(string? connectionString, string name, ClusterLogClientOptions options)
    {
        try
        {
            ConnectionString.Apply(connectionString ?? "", options);
        }
        catch (FormatException error)
        {
            throw new InvalidOperationException($"Invalid connection string '{name}': {error.Message}", error);
        }
    }

    // After the application's own registrations: two checks with one name would fail every health request.
    private static void AddHealthCheck(IServiceCollection services, string? key)
    {
        var check = ClusterLogHosting.HealthCheck(key is null ? "clusterlog" : $"clusterlog_{key}", key);
        services.AddHealthChecks();
        services.PostConfigure<HealthCheckServiceOptions>(options =>
        {
            if (!options.Registrations.Any(one => one.Name.Equals(check.Name, StringComparison.OrdinalIgnoreCase)))
            {
                options.Registrations.Add(check);
            }
        });
    }
}
