using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Web.Routing;

/// <summary>Short descriptions of routes.</summary>
internal static class RouteText
{
    // Razor escapes the text for HTML.
    private static readonly JsonSerializerOptions Json =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string Arguments(IReadOnlyDictionary<string, JsonNode?> arguments) =>
        string.Join(", ", arguments.Select(static one => $"{one.Key}={one.Value?.ToJsonString(Json) ?? "null"}"));

    /// <summary>What a message needs to pass a binding of an exchange.</summary>
    public static string Condition(ExchangeDefinition source, BindingDefinition binding) => source.RoutingType switch
    {
        "direct" or "topic" => binding.RoutingKey is "" ? "empty key" : binding.RoutingKey,
        "headers" when binding.Arguments.Count > 0 => Arguments(binding.Arguments),
        "headers" or "fanout" => "every message",
        ExchangeTypes.ConsistentHash => $"weight {binding.RoutingKey}",
        _ => "equal share",
    };

    public static string Condition(SnsSubscriptionDefinition subscription) =>
        subscription.Attributes.GetValueOrDefault("FilterPolicy") is not { Length: > 0 } policy ? "every message"
        : subscription.FiltersBody ? $"body: {policy}"
        : policy;

    /// <summary>A URL without its user, password and query, which can hold secrets.</summary>
    public static string Url(string endpoint) => Uri.TryCreate(endpoint, UriKind.Absolute, out var url)
        ? url.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped)
        : "(invalid URL)";
}
