using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using ClusterLog.Client.Abstractions;
using ClusterLog.Client.Hosting.Dispatching;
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

    /// <summary>Those of <see cref="ListEndpointSections"/> that the hosted services have read when created.</summary>
    internal ConcurrentBag<string> UsedSections { get; } = [];

    /// <summary>
    /// Adds a hosted consumer that joins a consumer group. Its options are bound from <c>Consumers:{group}</c>.
    /// </summary>
    /// <param name="topics">The topics to consume. May be empty if the configuration names them.</param>
    public ClusterLogBuilder AddConsumer<[DynamicallyAccessedMembers(Trimming.Service)] THandler>(
        string group, params string[] topics)
        where THandler : class, IRecordHandler =>
        AddConsumer<THandler>(new GroupConsumerOptions { Group = group, Topics = topics });

    /// <summary>
    /// Adds a hosted consumer that joins a consumer group. Its options are bound from <c>Consumers:{group}</c>.
    /// </summary>
    /// <param name="handling">
    /// Creates the concurrency, retry and dead-letter options. The configuration subsection <c>Handler</c> overrides
    /// them.
    /// </param>
    public ClusterLogBuilder AddConsumer<[DynamicallyAccessedMembers(Trimming.Service)] THandler>(
        GroupConsumerOptions options, Func<IServiceProvider, HandlerOptions>? handling = null)
        where THandler : class, IRecordHandler
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentException.ThrowIfNullOrEmpty(options.Group);
        return Add<THandler>(provider => new ConsumerService(
            provider,
            Key,
            Bind(options),
            Bind(options.Group, handling?.Invoke(provider)),
            InScope<THandler, ConsumedRecord>(provider, static (one, record, token) => one.HandleAsync(record, token)))
        {
            Classes = [typeof(THandler)],
        });
    }

    /// <summary>
    /// Adds a hosted worker for an existing subscription. Its options are bound from <c>Workers:{subscription}</c>.
    /// </summary>
    public ClusterLogBuilder AddWorker<[DynamicallyAccessedMembers(Trimming.Service)] THandler>(
        string subscription, WorkerOptions? options = null)
        where THandler : class, IWorkHandler
    {
        ArgumentException.ThrowIfNullOrEmpty(subscription);
        return Add<THandler>(provider => new WorkerService(
            provider,
            Key,
            subscription,
            Bind(subscription, options),
            InScope<THandler, LeasedRecord>(provider, static (one, work, token) => one.HandleAsync(work, token)))
        {
            Classes = [typeof(THandler)],
        });
    }

    /// <summary>Registers an <see cref="ITypedProducer{TKey, TValue}"/> that sends through the shared producer.</summary>
    /// <param name="keys">Serializes keys. Default: <see cref="Serializers.Default"/>.</param>
    /// <param name="values">Serializes values. Default: the registered <see cref="MessageSerializer"/>.</param>
    public ClusterLogBuilder AddProducer<TKey, TValue>(ISerializer<TKey>? keys = null, ISerializer<TValue>? values = null)
    {
        _services.TryAddKeyedSingleton<ITypedProducer<TKey, TValue>>(Key, (provider, _) =>
            ClusterLogServices.Resolve<Producer>(provider, Key)
                .As(
                    keys ?? MessageSerializer.Default.For<TKey>(),
                    values ?? MessageSerializer.Of(provider, Key).For<TValue>()));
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
        var bound = Bind(options ?? new TransactionPoolOptions());
        bound.Validate(idPrefix);
        _services.TryAddKeyedSingleton<ITransactionalProducer>(Key, (provider, _) =>
            new TransactionPool(ClusterLogServices.Resolve<ClusterLogClient>(provider, Key), idPrefix, bound));
        return this;
    }

    // Binding writes in place, so it gets copies: the caller may share its options between consumers.
    internal GroupConsumerOptions Bind(GroupConsumerOptions options) =>
        StrictBinder.Bind(Use($"Consumers:{options.Group}"), options with { }, "Handler");

    internal HandlerOptions Bind(string group, HandlerOptions? options) =>
        StrictBinder.Bind(_section.GetSection($"Consumers:{group}:Handler"), (options ?? new()) with { });

    internal WorkerOptions Bind(string queue, WorkerOptions? options) =>
        StrictBinder.Bind(Use($"Workers:{queue}"), (options ?? new()) with { IsForHandlers = true });

    internal TransactionPoolOptions Bind(TransactionPoolOptions options)
    {
        var section = _section.GetSection("Transactions");
        var producer = StrictBinder.Bind(section.GetSection("Producer"), options.Producer.Copy());
        return StrictBinder.Bind(section, options with { Producer = producer }, "Producer");
    }

    /// <summary>The paths of the configured groups and queues.</summary>
    internal IEnumerable<string> ListEndpointSections() =>
        _section.GetSection("Consumers").GetChildren().Concat(_section.GetSection("Workers").GetChildren())
            .Select(static endpoint => endpoint.Path);

    /// <summary>The first handler of a queue, or of a group's topics, brings the service for all of them.</summary>
    internal ClusterLogBuilder Add(HandlerRegistration handler)
    {
        var earlier = _services.Where(static service => service.ServiceType == typeof(HandlerRegistration))
            .Select(static service => (HandlerRegistration)service.ImplementationInstance!);
        if (!earlier.Any(handler.SharesServiceWith))
        {
            _services.AddSingleton<IHostedService>(provider => handler.Endpoint.IsGroup
                ? GroupHandlers.CreateService(provider, this, handler)
                : QueueHandlers.CreateService(provider, this, handler));
        }

        _services.AddSingleton(handler);
        return this;
    }

    private static Func<TRecord, CancellationToken, Task> InScope<THandler, TRecord>(
        IServiceProvider provider, Func<THandler, TRecord, CancellationToken, Task> handle)
        where THandler : class =>
        async (record, cancellationToken) =>
        {
            var scope = provider.CreateAsyncScope();
            await using var disposal = scope.ConfigureAwait(false);
            await handle(scope.ServiceProvider.GetRequiredService<THandler>(), record, cancellationToken)
                .ConfigureAwait(false);
        };

    private ClusterLogBuilder Add<[DynamicallyAccessedMembers(Trimming.Service)] THandler>(
        Func<IServiceProvider, IHostedService> create)
        where THandler : class
    {
        _services.TryAddScoped<THandler>();

        // AddHostedService would drop a second registration with the same handler type.
        _services.AddSingleton(create);
        return this;
    }

    private IConfigurationSection Use(string path)
    {
        // A name with a colon is nested.
        UsedSections.Add(_section.GetSection(string.Join(':', path.Split(':')[..2])).Path);
        return _section.GetSection(path);
    }
}
