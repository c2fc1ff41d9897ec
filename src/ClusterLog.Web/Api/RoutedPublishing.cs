using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Web.Api;

/// <summary>Publishes through exchanges and SNS topics. As in a record, a value that is no string stays JSON.</summary>
internal static class RoutedPublishing
{
    public static Task<PublishReport> ToExchangeAsync(
        ApiCall call, string exchange, string? vhost, string? name, NewExchangeMessage body)
    {
        var value = NewRecord.BytesOf(NewRecord.TextOf(body.Value, "value"), body.ValueBase64, "value")
            ?? throw new ArgumentException("The message needs value or valueBase64.");
        var message = new ExchangeMessage(RequestNames.NameIn(exchange, name), value)
        {
            VirtualHost = vhost ?? QueueNames.DefaultVirtualHost,
            RoutingKey = body.RoutingKey ?? "",
            Headers = ToObject(body.Headers, "headers"),
            Properties = Require.Settings(body.Properties),
        };
        return call.Client.Routes.PublishAsync(message, call.Aborted);
    }

    public static Task<PublishReport> ToSnsTopicAsync(ApiCall call, string name, NewSnsMessage body)
    {
        var value = NewRecord.TextOf(body.Value, "value") ?? throw new ArgumentException("The message needs a value.");
        var message = new SnsMessage(name, value)
        {
            Attributes = ToObject(body.Attributes, "attributes"),
            Properties = Require.Settings(body.Properties),
        };
        return call.Client.Routes.PublishAsync(message, call.Aborted);
    }

    private static JsonObject ToObject(JsonElement? json, string name)
    {
        if (json is not { } given)
        {
            return [];
        }

        // Parsing it again finds unpaired surrogates.
        return JsonText.Parse(given.GetRawText()) is { ValueKind: JsonValueKind.Object } valid
            ? JsonObject.Create(valid)!
            : throw new ArgumentException($"{name} must be a JSON object with valid Unicode text.");
    }

    internal sealed record NewExchangeMessage(
        byte[]? ValueBase64 = null,
        string? RoutingKey = null,
        JsonElement? Headers = null,
        Dictionary<string, ScalarText>? Properties = null)
    {
        public JsonElement Value { get; init; }
    }

    internal sealed record NewSnsMessage(
        JsonElement Value, JsonElement? Attributes = null, Dictionary<string, ScalarText>? Properties = null);
}
