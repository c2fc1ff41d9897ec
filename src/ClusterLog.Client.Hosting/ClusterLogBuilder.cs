using ClusterLog.Client.Abstractions;
using ClusterLog.Client.Hosting.Transactions;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace ClusterLog.Client.Hosting;

/// <summary>Registers hosted consumers, workers and typed producers. Configuration overrides the options given here.</summary>
public sealed class ClusterLogBuilder
{
    private readonly IServiceCollection _services;
    private readonly IConfigurationSection _section;

    internal ClusterLogBuilder(IServiceCollection services, IConfigurationSection section, string? key) =>
        (_services, _section, Key) = (services, section, key);

    /// <summary>The service key of the client; null if it has none.</summary>
    internal string? Key { get; }

    internal IServiceCollection Services => _services;

    /// <summary>
    /// Adds a hosted consumer that joins a consumer group. Its options are bound from <c>Consumers:{group}</c>.
    /// </summary>
    /// <param name="topics">The topics to consume. May be empty if the configuration names them.</param>
    public ClusterLogBuilder AddConsumer<THandler>(string group, params string[] topics)
        where THandler : class, IRecordHandler =>
        AddConsumer<THandler>(new GroupConsumerOptions { Group = group, Topics = topics });

    /// <summary>
    /// Adds a hosted consumer that joins a consumer group. Its options are bound from <c>Consumers:{group}</c>.
    /// </summary>
    /// <param name="handling">
    /// Creates the concurrency, retry and dead-letter options. The configuration subsection <c>Handler</c> overrides
    /// them.
    /// </param>
    public ClusterLogBuilder AddConsumer<THandler>(GroupConsumerOptions options, Func<IServiceProvider, HandlerOptions>? handling = null)
        where THandler : class, IRecordHandler
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentException.ThrowIfNullOrEmpty(options.Group);
        var section = _section.GetSection($"Consumers:{options.Group}");

        // Binding writes in place, so it gets copies: the caller may share its options between consumers.
        return Add<THandler>(provider => new ConsumerService<THandler>(
            provider,
            Key,
            StrictBinder.Bind(section, options with { }, "Handler"),
            StrictBinder.Bind(section.GetSection("Handler"), (handling?.Invoke(provider) ?? new HandlerOptions()) with { })));
    }

    /// <summary>
    /// Adds a hosted worker for an existing subscription. Its options are bound from <c>Workers:{subscription}</c>.
    /// </summary>
    public ClusterLogBuilder AddWorker<THandler>(string subscription, WorkerOptions? options = null)
        where THandler : class, IWorkHandler
    {
        ArgumentException.ThrowIfNullOrEmpty(subscription);
        var section = _section.GetSection($"Workers:{subscription}");
        return Add<THandler>(provider => new WorkerService<THandler>(
            provider,
            Key,
            subscription,
            StrictBinder.Bind(section, (options ?? new WorkerOptions()) with { IsForHandlers = true })));
    }

    /// <summary>Registers an <see cref="ITypedProducer{TKey, TValue}"/> that sends through the shared producer.</summary>
    /// <param name="keys">Serializes keys. Default: <see cref="Serializers.Default"/>.</param>
    /// <param name="values">Serializes values. Default: <see cref="Serializers.Default"/>.</param>
    public ClusterLogBuilder AddProducer<TKey, TValue>(ISerializer<TKey>? keys = null, ISerializer<TValue>? values = null)
    {
        _services.TryAddKeyedSingleton<ITypedProducer<TKey, TValue>>(Key, (provider, _) =>
            ClusterLogServices.Resolve<Producer>(provider, Key)
                .As(keys ?? Serializers.Default<TKey>(), values ?? Serializers.Default<TValue>()));
        return this;
    }

    /// <summary>
    /// Registers an <see cref="ITransactionalProducer"/> for concurrent callers, such as ASP.NET Core requests. Each
    /// transaction borrows a producer from a pool. The options are bound from <c>Transactions</c>.
    /// </summary>
    /// <param name="idPrefix">Transactional ids are <c>{idPrefix}-{instance}-{number}</c>.</param>
    public ClusterLogBuilder AddTransactions(string idPrefix, TransactionPoolOptions? options = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(idPrefix);
        var section = _section.GetSection("Transactions");
        options ??= new TransactionPoolOptions();
        var producer = StrictBinder.Bind(section.GetSection("Producer"), options.Producer.Copy());
        var bound = StrictBinder.Bind(section, options with { Producer = producer }, "Producer");
        bound.Validate(idPrefix);
        _services.TryAddKeyedSingleton<ITransactionalProducer>(Key, (provider, _) =>
            new TransactionPool(ClusterLogServices.Resolve<ClusterLogClient>(provider, Key), idPrefix, bound));
        return this;
    }

    private ClusterLogBuilder Add<THandler>(Func<IServiceProvider, IHostedService> create)
        where THandler : class
    {
        _services.TryAddScoped<THandler>();

        // AddHostedService would drop a second registration with the same handler type.
        _services.AddSingleton(create);
        return this;
    }
}
