using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Web.Routing;

/// <summary>Builds one bounded tree of the routes from an exchange or SNS topic. Matching routes come first.</summary>
/// <param name="queues">The dead-letter topic of each subscription; see <see cref="ReadQueuesAsync"/>.</param>
internal sealed class FlowBuilder(
    RouteTopology topology, IReadOnlyDictionary<string, string?> queues, RouteTest? test = null)
{
    public const int BranchesMax = 12;
    public const int NodesMax = 80;
    public const int DepthMax = 8;

    private const int ConditionsMax = 3;
    private const int ConditionLengthMax = 200;

    private readonly HashSet<(FlowKind, string, bool? IsReached)> _expanded = [];
    private int _nodes = 1;

    public static async Task<Dictionary<string, string?>> ReadQueuesAsync(
        Admin admin, CancellationToken cancellationToken) => (await admin.ListSubscriptionsAsync(cancellationToken))
        .ToDictionary(static one => one.Name, static one => one.DeadLetterTopic);

    public FlowNode Build(ExchangeDefinition exchange) =>
        Expand(new(new(FlowKind.Exchange, exchange.Name, exchange.VirtualHost) { IsReached = Reached(true) }), 0);

    public FlowNode Build(SnsTopicDefinition topic) => Expand(
        new(new(FlowKind.SnsTopic, topic.Name, QueueNames.DefaultVirtualHost) { IsReached = Reached(true) }), 0);

    private static string Shorten(string text) =>
        text.Length <= ConditionLengthMax ? text : text[..ConditionLengthMax] + "…";

    private bool? Reached(bool isReached) => test is null ? null : isReached;

    private bool IsFollowed(RouteDefinition route) =>
        test?.Followed.Contains(route is BindingDefinition ? route with { NeedsRepair = false } : route) == true;

    private FlowNode Expand(Step step, int depth)
    {
        var (node, next) = Describe(step.Node);
        if (next.Count > 0 && !_expanded.Add((node.Kind, node.Name, node.IsReached)))
        {
            (node, next) = (node with { IsRepeated = true }, []);
        }

        if (step.DeadLetterQueue is { } letters)
        {
            next.Add(Follow(node, FlowKind.Queue, letters, FlowLink.DeadLetter, "if delivery fails"));
        }

        // Places are taken before descending, so that one deep branch does not push out its siblings.
        var count = depth == DepthMax ? 0 : Math.Min(next.Count, Math.Min(BranchesMax, NodesMax - _nodes));
        _nodes += count;
        var shown = next.OrderByDescending(static one => one.Node.IsReached)
            .ThenByDescending(static one => one.Node.Via is FlowLink.Alternate)
            .Take(count)
            .OrderByDescending(static one => one.Node.IsReached)
            .ThenBy(static one => one.Node.Via);
        return node with { Next = [.. shown.Select(one => Expand(one, depth + 1))], Omitted = next.Count - count };
    }

    private (FlowNode Node, List<Step> Next) Describe(FlowNode node) => node.Kind switch
    {
        FlowKind.Exchange when node.Name is "" => (node with { Type = "default" }, []),
        FlowKind.Exchange => topology.FindExchange(new(node.Name, node.VirtualHost)) is { } exchange
            ? (node with { Type = exchange.Type }, [.. StepsFrom(node, exchange)])
            : (node with { IsMissing = true }, []),
        FlowKind.Queue => DescribeQueue(node),
        FlowKind.SnsTopic => (node, [.. topology.SnsSubscriptions[node.Name].Select(one => StepTo(node, one))]),
        _ => (node, []),
    };

    private (FlowNode Node, List<Step> Next) DescribeQueue(FlowNode node)
    {
        var name = new QueueName(node.Name, node.VirtualHost);
        if (topology.DeadLetterRoutes[name].LastOrDefault() is not { Exchange: { } exchange } route)
        {
            var exists = queues.TryGetValue(name.ToStoredName(), out var topic);

            // A buffer without an exchange drops its letters.
            var isBuffer = topic?.Contains(DeadLetterRoute.BufferMarker, StringComparison.Ordinal) == true;
            return (node with { IsMissing = !exists, DeadLetterTopic = isBuffer ? null : topic }, []);
        }

        // The default exchange takes the routing key as a queue's name.
        return route is { Exchange: "", RoutingKey: { } queue }
            ? (node, [Follow(node, FlowKind.Queue, queue, FlowLink.DeadLetter, null)])
            : (node, [Follow(node, FlowKind.Exchange, exchange, FlowLink.DeadLetter, route.RoutingKey)]);
    }

    private IEnumerable<Step> StepsFrom(FlowNode node, ExchangeDefinition exchange)
    {
        var destinations = topology.Bindings[new(node.Name, node.VirtualHost)]
            .GroupBy(static one => (one.ToExchange, one.Destination))
            .OrderBy(static one => one.Key.Destination, StringComparer.Ordinal);
        foreach (var bindings in destinations)
        {
            var matching = node.IsReached == true ? bindings.Where(IsFollowed).ToList() : [];
            var listed = matching.Count > 0 ? matching : [.. bindings];
            var conditions = listed.Take(ConditionsMax).Select(one => RouteText.Condition(exchange, one)).Distinct();
            var rest = listed.Count > ConditionsMax ? $" or {listed.Count - ConditionsMax} more" : "";
            var kind = bindings.Key.ToExchange ? FlowKind.Exchange : FlowKind.Queue;
            var condition = string.Join(" or ", conditions) + rest;
            yield return Follow(node, kind, bindings.Key.Destination, FlowLink.Binding, condition, matching.Count > 0);
        }

        if (exchange.AlternateExchange is { } alternate)
        {
            var key = exchange.StoredKey ?? exchange.Key;
            var isUsed = node.IsReached == true
                && RouteDefinition.Of(topology.Catalog.Find(key)) is { } stored
                && IsFollowed(stored);
            yield return Follow(node, FlowKind.Exchange, alternate, FlowLink.Alternate, null, isUsed);
        }
    }

    private Step StepTo(FlowNode topic, SnsSubscriptionDefinition subscription)
    {
        var (kind, name) = subscription.Queue is { } queue
            ? (FlowKind.Queue, queue)
            : (FlowKind.Endpoint, RouteText.Url(subscription.Endpoint));
        var condition = subscription.IsPending ? "awaiting confirmation" : RouteText.Condition(subscription);
        return Follow(topic, kind, name, FlowLink.Subscription, condition, IsFollowed(subscription)) with
        {
            DeadLetterQueue = subscription.DeadLetterQueue,
        };
    }

    private Step Follow(
        FlowNode from, FlowKind kind, string name, FlowLink via, string? condition, bool isReached = false) =>
        new(new(kind, name, from.VirtualHost)
        {
            Via = via,
            Condition = condition is null ? null : Shorten(condition),
            IsReached = Reached(isReached),
        });

    /// <summary>A node that is not expanded yet.</summary>
    /// <param name="DeadLetterQueue">That of the SNS subscription which leads to it.</param>
    private readonly record struct Step(FlowNode Node, string? DeadLetterQueue = null);
}
