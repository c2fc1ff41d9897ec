using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Web.Routing;

/// <summary>Where a message would go, decided by the code that routes real messages.</summary>
/// <param name="Destinations">Each queue or endpoint that gets a copy.</param>
/// <param name="IsPartial">
/// Whether the message passes routes that the caller may not describe. The result ignores them.
/// </param>
internal sealed record RouteTest(IReadOnlyList<RouteDestination> Destinations, bool IsPartial)
{
    /// <summary>The bindings and SNS subscriptions that match, and the exchanges that use their alternate.</summary>
    internal HashSet<RouteDefinition> Followed { get; private init; } = [];

    public static RouteTest Run(RouteTopology topology, ExchangeDefinition exchange, string key, TestMessage message)
    {
        if (!AmqpValues.IsShort(key))
        {
            throw new ArgumentException("A routing key can have at most 255 bytes.");
        }

        var (table, router, host) = (ExchangeTable.Of(topology.Catalog), new ExchangeRouter(), exchange.VirtualHost);
        HashSet<RouteDefinition> followed = [];
        router.Route(table, host, exchange.Name, [key], message, entry =>
        {
            followed.Add(RouteDefinition.Of(entry)!);
            return true;
        });

        // The call above skips the default exchange, which can be an alternate exchange.
        var queues = router.Route(table, host, exchange.Name, [key], message);
        var destinations = queues.Select((queue, index) => new RouteDestination(queue, null)
        {
            Delay = router.IsDelayed(index) ? TimeSpan.FromMilliseconds(MessageDelay.Of(message)) : null,
        });
        var passed = followed
            .Select(static route => route switch
            {
                BindingDefinition { ToExchange: true } binding => binding.Destination,
                _ => (route as ExchangeDefinition)?.AlternateExchange,
            })
            .OfType<string>()
            .Append(exchange.Name);
        var isPartial = passed.Any(name => name == NameFilter.Hidden
            || BindingDefinition.From(topology.Catalog, QueueNames.Of(name, host))
                .Any(static entry => entry.Value.IsEmpty));
        return new([.. destinations], isPartial) { Followed = followed };
    }

    /// <param name="attributes">Strings, numbers, and arrays for the type String.Array.</param>
    public static RouteTest Run(
        RouteTopology topology, SnsTopicDefinition topic, Dictionary<string, JsonNode?> attributes, string body)
    {
        var (attributeInput, bodyInput) = (JsonSerializer.SerializeToElement(attributes), JsonText.Parse(body));
        var matches = topology.SnsSubscriptions[topic.Name]
            .Where(one => Matches(one, one.FiltersBody ? bodyInput.GetValueOrDefault() : attributeInput))
            .ToList();
        var isPartial = SnsSubscriptionDefinition.From(topology.Catalog, topic.Key.Resource)
            .Any(static entry => entry.Value.IsEmpty);
        var destinations = matches.Select(
            static one => new RouteDestination(one.Queue, one.Queue is null ? RouteText.Url(one.Endpoint) : null));
        return new([.. destinations], isPartial) { Followed = [.. matches] };
    }

    private static bool Matches(SnsSubscriptionDefinition subscription, JsonElement input)
    {
        try
        {
            return !subscription.IsPending && subscription.CompilePolicies()?.Matches(input) != false;
        }
        catch (FormatException)
        {
            // Version 0.2.0 stored any policy. Such a subscription misses every message.
            return false;
        }
    }
}

/// <summary>A queue by its given name, or an HTTP endpoint.</summary>
internal sealed record RouteDestination(string? Queue, string? Endpoint)
{
    /// <summary>How long a delayed-message exchange holds the copy.</summary>
    public TimeSpan? Delay { get; init; }
}
