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
    /// Adds a <see cref="ClusterLogClient"/> and a <see cref="Producer"/> as singletons, made when they are first asked for; the container
    /// disposes the producer first. Their settings are ordinary options, which can also be bound to a configuration, and are checked when
    /// the host starts. Logs and time are those of the container, if it has any. Both are also registered under their interfaces.
    /// </summary>
    /// <param name="services">Where they are added; another call adds settings only.</param>
    /// <param name="client">Sets what the client needs; null for the defaults, or where it is configured otherwise.</param>
    /// <param name="producer">The same for the producer.</param>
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
