using ClusterLog.Client.EntityFrameworkCore.Inboxes;
using ClusterLog.Client.EntityFrameworkCore.Relaying;
using ClusterLog.Client.Hosting;
using ClusterLog.Client.Redrives;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace ClusterLog.Client.EntityFrameworkCore;

/// <summary>Registers the outbox relay and inbox handlers with a .NET generic host.</summary>
public static class ClusterLogEntityFramework
{
    /// <summary>
    /// Enables the outbox of a context, and adds its hosted relay. Every instance of the application may do so: a lease
    /// in the database lets one of them send. The relay uses the producer's partitioner and compression.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">An option is out of range.</exception>
    public static ClusterLogBuilder AddOutbox<TContext>(this ClusterLogBuilder builder, OutboxOptions? options = null)
        where TContext : DbContext
    {
        ArgumentNullException.ThrowIfNull(builder);
        options ??= new OutboxOptions();
        options.Validate();
        builder.Services.ConfigureDbContext<TContext>(static context => context.UseClusterLogOutbox());
        builder.Services.ConfigureDbContext<TContext>(QuietPolling.Configure);
        builder.Services.AddSingleton(new OutboxClient(typeof(TContext), builder.Key));
        builder.Services.AddHostedService(services => new OutboxRelay<TContext>(
            services, ClusterLogServices.Resolve<Producer>(services, builder.Key), options));
        return builder;
    }

    /// <summary>
    /// Adds a typed handler for a group, which takes effect once per message. It runs in a transaction of its scope's
    /// <typeparamref name="TContext"/>, which is saved and committed before the message is acknowledged.
    /// </summary>
    public static ClusterLogBuilder AddInboxGroupHandler<TContext, TMessage, THandler>(
        this ClusterLogBuilder builder,
        string group,
        string topic,
        HandlerOptions? handling = null,
        InboxOptions? inbox = null)
        where TContext : DbContext
        where THandler : class, IHandler<TMessage> =>
        AddInbox<TContext, THandler>(builder, $"group:{group}", inbox)
            .AddGroupHandler<TMessage, InboxHandler<TContext, TMessage, THandler>>(group, topic, handling);

    /// <summary>As <see cref="AddInboxGroupHandler"/>, for a queue.</summary>
    public static ClusterLogBuilder AddInboxQueueHandler<TContext, TMessage, THandler>(
        this ClusterLogBuilder builder, string queue, WorkerOptions? options = null, InboxOptions? inbox = null)
        where TContext : DbContext
        where THandler : class, IHandler<TMessage> =>
        AddInbox<TContext, THandler>(builder, $"subscription:{queue}", inbox)
            .AddQueueHandler<TMessage, InboxHandler<TContext, TMessage, THandler>>(queue, options);

    /// <summary>
    /// Adds a hosted worker whose handler takes effect once per record. The handler runs in a transaction of its
    /// scope's <typeparamref name="TContext"/>, which is saved and committed before the record is acknowledged.
    /// </summary>
    public static ClusterLogBuilder AddInboxWorker<TContext, THandler>(
        this ClusterLogBuilder builder, string subscription, WorkerOptions? options = null, InboxOptions? inbox = null)
        where TContext : DbContext
        where THandler : class, IWorkHandler
    {
        ArgumentException.ThrowIfNullOrEmpty(subscription);
        return AddInbox<TContext, THandler>(builder, $"subscription:{subscription}", inbox)
            .AddWorker<InboxWorkHandler<TContext, THandler>>(subscription, options);
    }

    /// <summary>
    /// Adds a hosted group consumer whose handler takes effect once per record. The handler runs in a transaction of
    /// its scope's <typeparamref name="TContext"/>, which is saved and committed before the record's offset is.
    /// </summary>
    /// <param name="topics">The topics to consume. May be empty if the configuration names them.</param>
    public static ClusterLogBuilder AddInboxConsumer<TContext, THandler>(
        this ClusterLogBuilder builder, string group, params string[] topics)
        where TContext : DbContext
        where THandler : class, IRecordHandler =>
        builder.AddInboxConsumer<TContext, THandler>(new GroupConsumerOptions { Group = group, Topics = topics });

    /// <summary>
    /// Adds a hosted group consumer whose handler takes effect once per record. The handler runs in a transaction of
    /// its scope's <typeparamref name="TContext"/>, which is saved and committed before the record's offset is.
    /// </summary>
    /// <param name="handling">Creates the concurrency, retry and dead-letter options.</param>
    public static ClusterLogBuilder AddInboxConsumer<TContext, THandler>(
        this ClusterLogBuilder builder,
        GroupConsumerOptions options,
        Func<IServiceProvider, HandlerOptions>? handling = null,
        InboxOptions? inbox = null)
        where TContext : DbContext
        where THandler : class, IRecordHandler
    {
        ArgumentNullException.ThrowIfNull(options);
        return AddInbox<TContext, THandler>(builder, $"group:{options.Group}", inbox)
            .AddConsumer<InboxRecordHandler<TContext, THandler>>(options, handling);
    }

    /// <summary>
    /// Adds a check that reports <see cref="HealthStatus.Degraded"/> while the outbox has failed records or an old
    /// backlog. It reads the database, so all instances report the same.
    /// </summary>
    /// <param name="ageMax">
    /// The age of the oldest pending record above which the check degrades. Default: 1 min.
    /// </param>
    public static IHealthChecksBuilder AddClusterLogOutbox<TContext>(
        this IHealthChecksBuilder builder,
        string name = "clusterlog-outbox",
        TimeSpan? ageMax = null,
        IEnumerable<string>? tags = null)
        where TContext : DbContext
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.Add(new HealthCheckRegistration(
            name,
            services => new OutboxHealthCheck(
                services.GetRequiredService<TContext>(), ageMax ?? TimeSpan.FromMinutes(1)),
            failureStatus: null,
            tags));
    }

    private static ClusterLogBuilder AddInbox<TContext, THandler>(
        ClusterLogBuilder builder, string consumer, InboxOptions? options)
        where TContext : DbContext
        where THandler : class
    {
        ArgumentNullException.ThrowIfNull(builder);
        options ??= new InboxOptions();
        options.Validate();

        // The hosted service finds its handler by type, so the type must identify the consumer.
        var earlier = builder.Services.Where(static service => service.ServiceType == typeof(InboxUse<TContext>))
            .Select(static service => (InboxUse<TContext>)service.ImplementationInstance!)
            .ToList();
        if (earlier.Exists(use => use.Handler == typeof(THandler) && use.Consumer != consumer))
        {
            throw new InvalidOperationException(
                $"{typeof(THandler).Name} already has an inbox. Use another handler class for {consumer}.");
        }

        builder.Services.AddSingleton(new InboxUse<TContext>(consumer, typeof(THandler), options));
        builder.Services.ConfigureDbContext<TContext>(QuietPolling.Configure);
        builder.Services.TryAddScoped<THandler>();
        builder.Services.TryAddSingleton(static _ => new RecordIdentities());
        builder.Services.AddScoped(services => new Inbox<TContext, THandler>(
            services, ClusterLogServices.Resolve<ClusterLogClient>(services, builder.Key), consumer));
        if (!earlier.Exists(use => use.Consumer == consumer))
        {
            // The handlers of a consumer share its rows, so the longest retention counts.
            builder.Services.AddSingleton<IHostedService>(services => new InboxCleaner<TContext>(
                services,
                consumer,
                services.GetServices<InboxUse<TContext>>().Where(use => use.Consumer == consumer)
                    .Select(static use => use.Options).MaxBy(static given => given.Retention)!));
        }

        return builder;
    }

    private sealed record InboxUse<TContext>(string Consumer, Type Handler, InboxOptions Options);
}
