using ClusterLog.Client.Abstractions;
using ClusterLog.Client.Registration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace ClusterLog.Client;

/// <summary>Registers the client with Microsoft.Extensions.DependencyInjection.</summary>
public static class ClusterLogServices
{
    /// <summary>
    /// Registers a <see cref="ClusterLogClient"/> and a <see cref="Producer"/> as singletons, also under their
    /// interfaces. They are created on first use, and the container disposes the producer first. Their settings use the
    /// options pattern, can be bound to configuration, and are validated when the host starts. The container's logger
    /// factory and time provider are used if registered.
    /// </summary>
    /// <param name="services">The service collection. Calling this method again only adds configuration.</param>
    /// <param name="client">Configures the client; null to use the defaults or configuration from elsewhere.</param>
    /// <param name="producer">
    /// Configures the producer; null to use the defaults or configuration from elsewhere.
    /// </param>
    public static IServiceCollection AddClusterLog(
        this IServiceCollection services,
        Action<ClusterLogClientOptions>? client = null,
        Action<ProducerOptions>? producer = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.AddOptions<ClusterLogClientOptions>()
            .Configure<IServiceProvider>(static (options, provider) =>
            {
                options.LoggerFactory ??= provider.GetService<ILoggerFactory>();
                options.TimeProvider = provider.GetService<TimeProvider>() ?? options.TimeProvider;
            })
            .Configure(client ?? (static _ => { }))
            .ValidateOnStart();
        services.AddOptions<ProducerOptions>().Configure(producer ?? (static _ => { })).ValidateOnStart();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<ClusterLogClientOptions>>(
            new Validator<ClusterLogClientOptions>(static options => options.Validate())));
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<ProducerOptions>>(
            new Validator<ProducerOptions>(static options => options.Validate())));
        services.TryAddSingleton(static provider =>
            new ClusterLogClient(provider.GetRequiredService<IOptions<ClusterLogClientOptions>>().Value));
        services.TryAddSingleton(static provider => provider.GetRequiredService<ClusterLogClient>()
            .CreateProducer(provider.GetRequiredService<IOptions<ProducerOptions>>().Value));
        services.TryAddSingleton<IClusterLogClient, SharedClient>();
        services.TryAddSingleton<IProducer, SharedProducer>();
        return services;
    }

    /// <summary>Has the container report what is wrong in the words of the options themselves.</summary>
    private sealed class Validator<TOptions>(Action<TOptions> validate) : IValidateOptions<TOptions>
        where TOptions : class
    {
        public ValidateOptionsResult Validate(string? name, TOptions options)
        {
            try
            {
                validate(options);
                return ValidateOptionsResult.Success;
            }
            catch (Exception error) when (error is ArgumentException or ClusterLogException)
            {
                return ValidateOptionsResult.Fail($"{typeof(TOptions).Name}: {error.Message}");
            }
        }
    }
}
