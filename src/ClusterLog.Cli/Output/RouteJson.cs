using ClusterLog.Protocol.Routing;

namespace ClusterLog.Cli.Output;

internal sealed record ExchangeListJson(IReadOnlyList<ExchangeDefinition> Exchanges);

internal sealed record BindingListJson(IReadOnlyList<BindingDefinition> Bindings);

internal sealed record SnsTopicListJson(IReadOnlyList<SnsTopicDefinition> Topics);

internal sealed record SnsSubscriptionListJson(IReadOnlyList<SnsSubscriptionDefinition> Subscriptions);

/// <param name="Action"><c>created</c>, <c>deleted</c> or <c>none</c>.</param>
/// <param name="Name">The exchange's or SNS topic's name, a binding's source, or an SNS subscription's id.</param>
internal sealed record RouteChangedJson(string Action, string? Name, string? VirtualHost = null)
{
    public static RouteChangedJson From(string action, RouteDefinition? route) => route switch
    {
        ExchangeDefinition exchange => new(action, exchange.Name, exchange.VirtualHost),
        BindingDefinition binding => new(action, binding.Source, binding.VirtualHost),
        SnsTopicDefinition topic => new(action, topic.Name),
        _ => new(action, (route as SnsSubscriptionDefinition)?.Id),
    };
}

/// <summary>How many messages were published, and how many of those matched no route.</summary>
internal sealed record PublishedJson(long Messages, long Unrouted);
