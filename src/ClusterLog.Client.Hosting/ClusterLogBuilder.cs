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
        return Add(typeof(THandler), provider => new ConsumerService(
            provider,
            Key,
            typeof(THandler),
            Bind(options),
            Bind(options.Group, handling?.Invoke(provider)),
            static (scope, record, token) => scope.GetRequiredService<THandler>().HandleAsync(record, token)));
    }

    /// <summary>
    /// Adds a hosted worker for an existing subscription. Its options are bound from <c>Workers:{subscription}</c>.
    /// </summary>
    public ClusterLogBuilder AddWorker<THandler>(string subscription, WorkerOptions? options = null)
        where THandler : class, IWorkHandler
    {
        ArgumentException.ThrowIfNullOrEmpty(subscription);
        return Add(typeof(THandler), provider => new WorkerService(
            provider,
            Key,
            typeof(THandler),
            subscription,
            Bind(subscription, options),
            static (scope, work, token) => scope.GetRequiredService<THandler>().HandleAsync(work, token)));
    }

    /// <summary>Registers an <see cref="ITypedProducer{TKey, TValue}"/> that sends through the shared producer.</summary>
    /// <param name="keys">Serializes keys. Default: <see cref="Serializers.Default"/>.</param>
    /// <param name="values">Serializes values. Default: the registered <see cref="MessageSerializer"/>.</param>
    public ClusterLogBuilder AddProducer<TKey, TValue>(ISerializer<TKey>? keys = null, ISerializer<TValue>? values = null)
    {
        _services.TryAddKeyedSingleton<ITypedProducer<TKey, TValue>>(Key, (provider, _) =>
            ClusterLogServices.Resolve<Producer>(provider, Key)
                .As(keys ?? Serializers.Default<TKey>(), values ?? MessageSerializer.Of(provider, Key).For<TValue>()));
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

    // Binding writes in place, so it gets copies: the caller may share its options between consumers.
    internal GroupConsumerOptions Bind(GroupConsumerOptions options) =>
        StrictBinder.Bind(_section.GetSection($"Consumers:{options.Group}"), options with { }, "Handler");

    internal HandlerOptions Bind(string group, HandlerOptions? options) =>
        StrictBinder.Bind(_section.GetSection($"Consumers:{group}:Handler"), (options ?? new()) with { });

    internal WorkerOptions Bind(string queue, WorkerOptions? options) =>
        StrictBinder.Bind(_section.GetSection($"Workers:{queue}"), (options ?? new()) with { IsForHandlers = true });

    /// <param name="handlerType">Null for a delegate.</param>
    internal ClusterLogBuilder Add(Type? handlerType, Func<IServiceProvider, IHostedService> create)
    {
        if (handlerType is not null)
        {
            _services.TryAddScoped(handlerType);
        }

        // AddHostedService would drop a second registration with the same handler type.
        _services.AddSingleton(create);
        return this;
    }
}
