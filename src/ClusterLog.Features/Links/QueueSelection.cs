using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Catalog.Kinds;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Features.Links;

/// <summary>
/// The durable subscriptions of some topics, the catalog entries of both, and the routes to them. Pure.
/// </summary>
internal sealed class QueueSelection
{

    private static readonly string[] QueueKinds = CatalogKinds.CopiedWith(LinkScope.Queue);
    private static readonly string[] TopicKinds = CatalogKinds.CopiedWith(LinkScope.Topic);
    private static readonly string[] PolicyKinds = CatalogKinds.CopiedWith(LinkScope.Policy);
    private static readonly string[] ClusterKinds = CatalogKinds.CopiedWith(LinkScope.Cluster);

    private readonly CatalogSnapshot _catalog;
    private readonly HashSet<string> _queues;

    /// <param name="allRoutes">
    /// Also select the durable exchanges, SNS topics and policies that lead elsewhere, and detached subscriptions.
    /// </param>
    public QueueSelection(MetadataSnapshot snapshot, IEnumerable<string> topics, bool allRoutes)
    {
        _catalog = snapshot.Catalog;
        var names = topics.ToHashSet();
        var named = names.SelectMany(topic => snapshot.Topics.GetValueOrDefault(topic)?.Subscriptions ?? []);
        var patterns = snapshot.Subscriptions.Values.Where(one => allRoutes && one.Patterns is not null);
        var all = named.Concat(patterns)
            .DistinctBy(static one => one.Name)
            .OrderBy(static one => one.Name, StringComparer.Ordinal)
            .ToLookup(one => QueueRules.IsTemporary(snapshot, one));
        (Subscriptions, Temporary) = ([.. all[false]], [.. all[true]]);
        _queues = [.. Subscriptions.Select(static one => one.Name)];
        List<CatalogEntry> entries = [.. OfQueues(), .. OfAmqp(allRoutes), .. OfSns(allRoutes)];
        var detached = ClusterKinds.SelectMany(_catalog.List).Where(_ => allRoutes);
        Entries =
        [
            .. TopicKinds.SelectMany(_catalog.List)
                .Where(entry => CatalogKinds.TopicOf(entry) is { } topic && names.Contains(topic)),
            .. entries.Concat(detached).Where(static entry => !CatalogKinds.HoldsSecret(entry)),
            .. PoliciesOf(entries, allRoutes),
        ];
    }

    public IReadOnlyList<SubscriptionInfo> Subscriptions { get; }

    /// <summary>The subscriptions that were left out, because they end with a connection.</summary>
    public IReadOnlyList<SubscriptionInfo> Temporary { get; }

    /// <summary>An exchange or SNS topic comes before the routes from it.</summary>
    public IReadOnlyList<CatalogEntry> Entries { get; }

    private bool FeedsQueue(CatalogEntry entry) =>
        RouteGraph.QueueBehind(entry) is { } queue && _queues.Contains(queue);

    private IEnumerable<CatalogEntry> OfQueues()
    {
        var own =
            from subscription in Subscriptions
            from kind in QueueKinds
            select new CatalogKey(kind, AclResourceType.Subscription, subscription.Name);
        var groups = Subscriptions.Select(static one => one.Settings.ShareGroup)
            .Where(static group => group.Length > 0)
            .Select(GroupSettings.KeyOf);
        return own.Union(groups).Select(_catalog.Find).OfType<CatalogEntry>()
            .Where(static entry => CatalogKinds.TopicOf(entry) is null);
    }

    private IEnumerable<CatalogEntry> OfAmqp(bool allRoutes)
    {
        var exchanges = _catalog.List(ExchangeDefinition.Kind).ToList();
        var bindings = _catalog.List(BindingDefinition.Kind).ToList();
        var durable = exchanges
            .Where(one => allRoutes && RouteDefinition.Of(one) is ExchangeDefinition { Durable: true });
        var bound = bindings.Where(FeedsQueue).Concat(durable).Select(static one => one.Key.Resource);
        var reached = Reach(bound.Concat(DeadLetterExchanges()), [.. exchanges, .. bindings]);
        bindings = bindings.FindAll(
            one => FeedsQueue(one) || (RouteGraph.ExchangeBehind(one) is { } to && reached.Contains(to)));

        // With its mark but without a binding, an auto-delete exchange would count as deleted.
        var marks = bindings.Select(static one => ExchangeDefinition.BoundKeyOf(one.Key.Resource)).Distinct();
        return exchanges
            .Where(one => reached.Contains(one.Key.Resource))
            .Where(one => !ExchangeDefinition.IsAbandoned(_catalog, one.Key.Resource))
            .Concat(bindings)
            .Concat(marks.Select(_catalog.Find).OfType<CatalogEntry>());
    }

    private IEnumerable<string> DeadLetterExchanges() =>
        from subscription in Subscriptions
        let route = DeadLetterRoute.Of(_catalog.Find(DeadLetterRoute.KeyOf(subscription.Name)))
        where route is { Exchange.Length: > 0 }
        select QueueNames.Of(route.Exchange!, route.VirtualHost);

    /// <summary>These exchanges, those that lead to them, and the alternate exchanges of all.</summary>
    private HashSet<string> Reach(IEnumerable<string> exchanges, CatalogEntry[] routes)
    {
        var leadingTo = routes.ToLookup(RouteGraph.ExchangeBehind, static route => route.Key.Resource);
        var (reached, pending) = (new HashSet<string>(), new Stack<string>(exchanges));
        while (pending.TryPop(out var exchange))
        {
            if (reached.Add(exchange))
            {
                var alternate = RouteGraph.ExchangeBehind(_catalog.Find(ExchangeDefinition.KeyOf(exchange)));
                foreach (var next in leadingTo[exchange].Append(alternate).OfType<string>())
                {
                    pending.Push(next);
                }
            }
        }

        return reached;
    }

    private IEnumerable<CatalogEntry> OfSns(bool allRoutes)
    {
        var subscriptions = _catalog.List(SnsSubscriptionDefinition.Kind)
            .Concat(_catalog.List(SnsSubscriptionDefinition.DetachedKind))
            .Where(FeedsQueue)
            .Select(static one => CatalogKinds.IsCopied(one) ? one : Detach(one))
            .DistinctBy(static one => one.Key)
            .ToList();
        var topics = subscriptions.Select(static one => one.Key.Resource).ToHashSet();
        return _catalog.List(SnsTopicDefinition.Kind)
            .Where(one => allRoutes || topics.Contains(one.Key.Resource))
            .Concat(subscriptions);
    }

    // As after a restore without the URL: the queue waits until the endpoint is subscribed again.
    private static CatalogEntry Detach(CatalogEntry http) =>
        new(http.Key with { Kind = SnsSubscriptionDefinition.DetachedKind }, default)
        {
            OwnerSubscription = RouteGraph.QueueBehind(http)!,
        };

    private IEnumerable<CatalogEntry> PoliciesOf(List<CatalogEntry> entries, bool allRoutes)
    {
        var scopes = entries.Where(static one => one.Key.Kind is AmqpValues.QueueKind or ExchangeDefinition.Kind)
            .Select(static one => PolicyEntries.ScopeOfResource(one.Key.Resource))
            .ToHashSet();
        return PolicyKinds.SelectMany(_catalog.List).Where(one => allRoutes || scopes.Contains(one.Key.Resource));
    }
}
