using System.Diagnostics.CodeAnalysis;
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
    private const DynamicallyAccessedMemberTypes Constructor =
        DynamicallyAccessedMemberTypes.PublicParameterlessConstructor;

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
        Action<ProducerOptions>? producer = null) =>
        Add(services, key: null, client, producer);

    /// <param name="key">The service key, which also names the options; null for services without a key.</param>
    internal static IServiceCollection Add(
        IServiceCollection services,
        string? key,
        Action<ClusterLogClientOptions>? client,
        Action<ProducerOptions>? producer)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.AddOptions<ClusterLogClientOptions>(key)
            .Configure<IServiceProvider>(static (options, provider) =>
            {
                options.LoggerFactory ??= provider.GetService<ILoggerFactory>();
                options.TimeProvider = provider.GetService<TimeProvider>() ?? options.TimeProvider;
            })
            .Configure(client ?? (static _ => { }))
            .ValidateOnStart();
        services.AddOptions<ProducerOptions>(key).Configure(producer ?? (static _ => { })).ValidateOnStart();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<ClusterLogClientOptions>>(
            new Validator<ClusterLogClientOptions>(static options => options.Validate())));
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<ProducerOptions>>(
            new Validator<ProducerOptions>(static options => options.Validate())));
        services.TryAddKeyedSingleton(key, (provider, _) =>
            new ClusterLogClient(OptionsOf<ClusterLogClientOptions>(provider, key)));
        services.TryAddKeyedSingleton(key, (provider, _) =>
            Resolve<ClusterLogClient>(provider, key).CreateProducer(OptionsOf<ProducerOptions>(provider, key)));
        services.TryAddKeyedSingleton<IClusterLogClient>(
            key, (provider, _) => new SharedClient(Resolve<ClusterLogClient>(provider, key)));
        services.TryAddKeyedSingleton<IProducer>(
            key, (provider, _) => new SharedProducer(Resolve<Producer>(provider, key)));
        return services;
    }

    /// <summary>Without a key, this also works in containers that have no keyed services.</summary>
    internal static T Resolve<T>(IServiceProvider provider, string? key)
        where T : notnull =>
        key is null ? provider.GetRequiredService<T>() : provider.GetRequiredKeyedService<T>(key);

    internal static T OptionsOf<[DynamicallyAccessedMembers(Constructor)] T>(IServiceProvider provider, string? key)
        where T : class =>
        key is null
            ? provider.GetRequiredService<IOptions<T>>().Value
            : provider.GetRequiredService<IOptionsMonitor<T>>().Get(key);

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
