using ClusterLog.Client.Provisioning.Declarations;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Routing;
using Resource = (string Section, string Name);

namespace ClusterLog.Client.Provisioning.Planning;

/// <summary>
/// Finds where the dead letters and unroutable messages of remaining resources go. Without those exchanges and queues,
/// such messages would be dropped silently.
/// </summary>
/// <param name="isPruned">Whether a binding is going to be deleted.</param>
internal sealed class FallbackTargets(Plan plan, Func<BindingDefinition, bool> isPruned)
{
    private readonly ILookup<string, BindingDefinition> _bindings = plan.State.Routes.Values
        .Where(one => one is BindingDefinition binding && !isPruned(binding))
        .Concat(plan.Declared.Routes.Values.Select(static one => one.Route))
        .OfType<BindingDefinition>()
        .ToLookup(static one => one.Key.Resource);

    /// <param name="remaining">The queues and exchanges that stay anyway, by stored name.</param>
    public HashSet<Resource> Find(IEnumerable<Resource> remaining)
    {
        HashSet<Resource> found = [];
        var pending = new Stack<Resource>(remaining.SelectMany(FallbacksOf));
        while (pending.TryPop(out var target))
        {
            if (found.Add(target))
            {
                FallbacksOf(target).Concat(BoundTo(target)).ToList().ForEach(pending.Push);
            }
        }

        return found;
    }

    private static IEnumerable<Resource> TargetOf(DeadLetterRoute? route) => route switch
    {
        // The default exchange takes the routing key as a queue's name.
        { Exchange: "", RoutingKey: { } queue } => [(Sections.Queues, QueueNames.Of(queue, route.VirtualHost))],
        { Exchange: [_, ..] exchange } => [(Sections.Exchanges, QueueNames.Of(exchange, route.VirtualHost))],
        _ => [],
    };

    private IEnumerable<Resource> FallbacksOf(Resource resource)
    {
        if (resource.Section == Sections.Queues)
        {
            return plan.State.Queues.TryGetValue(resource.Name, out var existing) ? FallbacksOf(existing)
                : plan.Declared.Queues.GetValueOrDefault(resource.Name) is { Amqp: { } amqp } declared
                    ? TargetOf(amqp.RouteOf(declared.Name))
                : [];
        }

        var key = ExchangeDefinition.KeyOf(resource.Name);
        return new[] { plan.State.Routes.GetValueOrDefault(key), plan.Declared.Routes.GetValueOrDefault(key)?.Route }
            .OfType<ExchangeDefinition>()
            .Where(static one => one.AlternateExchange is not (null or ""))
            .Select(static one => (Sections.Exchanges, QueueNames.Of(one.AlternateExchange!, one.VirtualHost)));
    }

    private IEnumerable<Resource> FallbacksOf(ListedSubscription queue) =>
        ClusterState.DeadLettersOf(queue.Settings) is not { } topic ? []
        : plan.State.Catalog.Find(DeadLetterRoute.KeyOf(topic)) is { } entry ? TargetOf(DeadLetterRoute.Of(entry))
        : plan.Declared.Queues.ContainsKey(queue.Name) ? []
        : [(Sections.Queues, topic)];

    private IEnumerable<Resource> BoundTo(Resource resource) => resource.Section == Sections.Exchanges
        ? _bindings[resource.Name].Select(
            static one => (one.ToExchange ? Sections.Exchanges : Sections.Queues, one.DestinationResource))
        : [];
}
