using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Web.Routing;

/// <summary>The routes that one caller may describe, at one moment. Immutable.</summary>
internal sealed class RouteTopology(CatalogSnapshot catalog)
{
    private readonly IReadOnlyList<RouteDefinition> _routes = RouteAdmin.ListIn(catalog);

    public CatalogSnapshot Catalog => catalog;

    /// <summary>The declared exchanges, then the built-in ones of each virtual host that has routes.</summary>
    public IReadOnlyList<ExchangeDefinition> Exchanges => field ??=
    [
        .. _routes.OfType<ExchangeDefinition>(),
        .. from host in _routes.OfType<ExchangeDefinition>().Select(static one => one.VirtualHost)
               .Concat(Bindings.Select(static one => one.Key.VirtualHost))
               .Prepend(QueueNames.DefaultVirtualHost)
               .Distinct()
           from name in ExchangeDefinition.BuiltInNames
           let builtIn = ExchangeDefinition.Find(catalog, QueueNames.Of(name, host))
           where builtIn is not null
           select builtIn with { VirtualHost = host },
    ];

    /// <summary>The bindings by source exchange.</summary>
    public ILookup<QueueName, BindingDefinition> Bindings => field ??=
        _routes.OfType<BindingDefinition>().ToLookup(static one => new QueueName(one.Source, one.VirtualHost));

    public IEnumerable<SnsTopicDefinition> SnsTopics => _routes.OfType<SnsTopicDefinition>();

    /// <summary>The SNS subscriptions by topic.</summary>
    public ILookup<string, SnsSubscriptionDefinition> SnsSubscriptions => field ??=
        _routes.OfType<SnsSubscriptionDefinition>().ToLookup(static one => one.Topic);

    /// <summary>The dead-letter exchanges of AMQP queues.</summary>
    public ILookup<QueueName, DeadLetterRoute> DeadLetterRoutes => field ??= catalog.List(DeadLetterRoute.Kind)
        .Select(DeadLetterRoute.Of)
        .OfType<DeadLetterRoute>()
        .Where(static one => one.Exchange is not null)
        .ToLookup(static one => new QueueName(one.Queue, one.VirtualHost));

    public static async Task<RouteTopology> ReadAsync(Admin admin, CancellationToken cancellationToken) =>
        new(await admin.Routes.ReadAllAsync(cancellationToken));

    public ExchangeDefinition? FindExchange(QueueName name) =>
        ExchangeDefinition.Find(catalog, name.ToStoredName()) is { } found
            ? found with { Name = name.Name, VirtualHost = name.VirtualHost }

            // One whose given name is not recorded is listed under its stored name.
            : Exchanges.FirstOrDefault(one => one.Name == name.Name && one.VirtualHost == name.VirtualHost);

    public ExchangeDefinition GetExchange(string name, string? virtualHost) =>
        FindExchange(QueueName.Create(name, virtualHost))
        ?? throw Missing($"exchange '{QueueName.Create(name, virtualHost)}'");

    public SnsTopicDefinition GetSnsTopic(string name) =>
        SnsTopics.FirstOrDefault(one => one.Name == name) ?? throw Missing($"SNS topic '{name}'");

    private static ClusterLogException Missing(string what) =>
        new(ErrorCode.UnknownTopic, $"There is no {PrintableText.Shorten(what)}, or you may not describe it.");
}
