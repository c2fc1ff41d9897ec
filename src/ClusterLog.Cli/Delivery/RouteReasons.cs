using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Delivery;

/// <summary>Whether routes lead to a queue, decided by the code that routes real messages. Pure.</summary>
/// <param name="catalog">The routes that the caller may describe.</param>
/// <param name="queue">The queue's given name.</param>
/// <param name="topic">The stored name of its topic. A copy for another queue of that topic reaches it too.</param>
/// <param name="answer">Gets the reasons.</param>
internal sealed class RouteReasons(CatalogSnapshot catalog, QueueName queue, string topic, Explanation answer)
{
    private readonly IReadOnlyList<RouteDefinition> _routes = RouteAdmin.ListIn(catalog);

    /// <param name="exchange">Where the message is published.</param>
    /// <param name="routingKey">The message's key; null for any.</param>
    public void ExplainExchange(string exchange, string? routingKey)
    {
        if (exchange.Length == 0)
        {
            ExplainDefaultExchange(routingKey);
            return;
        }

        var host = queue.VirtualHost;
        var table = ExchangeTable.Of(catalog);
        if (table.Find(host, exchange) is null)
        {
            answer.Add(new(
                ReasonKind.NoRoute,
                $"There is no exchange '{exchange}', or this login may not describe it.",
                [],
                "To see the exchanges:",
                "clusterlog exchange list"));
            return;
        }

        var router = new ExchangeRouter();
        var isReached = router.Reach(table, host, exchange).Exists(IsQueue);
        if (isReached && routingKey is null)
        {
            answer.Unchecked.Add($"Whether the bindings from '{exchange}' match. Give --routing-key to see.");
            return;
        }

        if (isReached)
        {
            var message = new UnknownMessage();
            isReached = router.Route(table, host, exchange, [routingKey!], message).Exists(IsQueue);
            if (message.WasInspected)
            {
                answer.Unchecked.Add(
                    $"The route from '{exchange}' depends on the message's headers, or on an exchange that picks one "
                    + "binding. The exchange's page in the console tests a whole message.");
                return;
            }
        }

        if (!isReached)
        {
            AddNoBinding(exchange, routingKey);
        }
    }

    public void ExplainSnsTopic(string name)
    {
        var exists = _routes.OfType<SnsTopicDefinition>().Any(definition => definition.Name == name);
        var subscriptions = _routes.OfType<SnsSubscriptionDefinition>()
            .Where(subscription => subscription.Topic == name && subscription.Queue is { } target && IsQueue(target))
            .ToList();
        if (!exists)
        {
            answer.Add(new(
                ReasonKind.NoRoute,
                $"There is no SNS topic '{name}', or this login may not describe it.",
                [],
                "To see the SNS topics:",
                "clusterlog sns topic list"));
        }
        else if (subscriptions.Count == 0)
        {
            answer.Add(new(
                ReasonKind.NoRoute,
                $"The queue is not subscribed to the SNS topic '{name}'.",
                [],
                "Subscribe it, and send the message again:",
                $"clusterlog sns subscription create {ShellWord.LastArgument(name)} {ShellWord.Quote(queue.Name)}"));
        }

        foreach (var subscription in subscriptions)
        {
            if (subscription.Attributes.GetValueOrDefault("FilterPolicy") is [_, ..] policy)
            {
                answer.Unchecked.Add($"Whether the message matches the filter policy {PrintableText.Shorten(policy)}");
            }
        }
    }

    private void ExplainDefaultExchange(string? routingKey)
    {
        if (routingKey is not null && routingKey != queue.Name)
        {
            answer.Add(new(
                ReasonKind.NoRoute,
                "The default exchange sends a message only to the queue that its routing key names.",
                [$"The routing key is '{routingKey}', and the queue is '{queue.Name}'."],
                "Publish with the queue's name as the routing key."));
        }
    }

    private bool IsQueue(string name) => name == queue.Name || QueueNames.Of(name, queue.VirtualHost) == topic;

    private void AddNoBinding(string exchange, string? routingKey)
    {
        var bindings = _routes.OfType<BindingDefinition>()
            .Where(binding => !binding.ToExchange && binding.VirtualHost == queue.VirtualHost)
            .Where(binding => IsQueue(binding.Destination))
            .Select(static binding => $"The queue is bound to '{binding.Source}' with the key '{binding.RoutingKey}'.")
            .DefaultIfEmpty("The queue has no binding.");
        var options = routingKey is null ? "" : $"--routing-key {ShellWord.Quote(routingKey)} ";
        if (queue.VirtualHost != QueueNames.DefaultVirtualHost)
        {
            options += $"--vhost {ShellWord.Quote(queue.VirtualHost)} ";
        }

        var what = routingKey is null ? "anything" : $"the key '{routingKey}'";
        answer.Add(new(
            ReasonKind.NoRoute,
            $"No binding routes {what} from the exchange '{exchange}' to the queue.",
            Wording.FirstOf(bindings),
            "Bind the queue, and send the message again:",
            $"clusterlog binding create {options}{ShellWord.LastArgument(exchange)} {ShellWord.Quote(queue.Name)}"));

        // A broker leaves out the value of a binding whose destination the caller may not describe.
        if (catalog.List(BindingDefinition.Kind).Any(static entry => entry.Value.IsEmpty)
            || _routes.OfType<ExchangeDefinition>().Any(static one => one.AlternateExchange == NameFilter.Hidden))
        {
            answer.Unchecked.Add("Some routes are hidden from this login. One of them may lead to the queue.");
        }
    }

    /// <summary>Stands for a message of which only the routing key is known, and notes if more was needed.</summary>
    private sealed class UnknownMessage : IRoutedMessage
    {
        public bool WasInspected { get; private set; }

        public bool IsWildcard => Inspect();

        public long Nonce => 0;

        public bool Has(string name, char type, ReadOnlyMemory<byte> value) => Inspect();

        // Only a delayed-message exchange asks, and a delay changes no destination.
        public ReadOnlyMemory<byte> HeaderText(string name) => default;

        public ReadOnlyMemory<byte> PropertyText(string name) => default;

        private bool Inspect()
        {
            WasInspected = true;
            return true;
        }
    }
}
