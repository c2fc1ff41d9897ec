using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterLog.Protocol;

namespace ClusterLog.Web.Ui.Routing;

/// <summary>A policy in a table or form.</summary>
internal sealed record PolicyDraft
{
    public const string ForUsers = "Policy";
    public const string ForOperators = "Operator policy";

    /// <summary>The keys that have their own field, the common ones first.</summary>
    public static readonly (string Name, bool IsNumber, string Help)[] Keys =
    [
        ("message-ttl", true, "Milliseconds until a message expires."),
        ("delivery-limit", true, "Redeliveries before a quorum queue dead-letters a message."),
        ("dead-letter-exchange", false, "Gets rejected and expired messages."),
        ("dead-letter-routing-key", false, "Replaces their routing key."),
        ("max-length", true, "Ready messages per queue."),
        ("max-length-bytes", true, "Bytes of their bodies."),
        ("overflow", false, "What a full queue does."),
        ("expires", true, "Milliseconds until an unused queue is deleted."),
        ("consumer-timeout", true, "Milliseconds that a consumer has to acknowledge."),
        ("alternate-exchange", false, "Gets the messages that match no binding."),
    ];

    public string Kind { get; set; } = ForUsers;

    public string VirtualHost { get; set; } = QueueNames.DefaultVirtualHost;

    public string Name { get; set; } = "";

    public string Pattern { get; set; } = "";

    public string ApplyTo { get; set; } = "queues";

    public string Priority { get; set; } = "0";

    public Dictionary<string, string> Values { get; init; } = [];

    /// <summary>A JSON object with what the fields cannot hold.</summary>
    public string Others { get; set; } = "";

    public string Summary { get; private init; } = "";

    public string Path => $"{ListOf(Kind)}/{Uri.EscapeDataString(VirtualHost)}/{Uri.EscapeDataString(Name)}";

    public static string ListOf(string kind) => kind == ForUsers ? "policies" : "operator-policies";

    public static PolicyDraft Of(string kind, JsonNode json)
    {
        var definition = json["definition"]!.AsObject();
        var policy = new PolicyDraft
        {
            Kind = kind,
            VirtualHost = $"{json["vhost"]}",
            Name = $"{json["name"]}",
            Pattern = $"{json["pattern"]}",
            ApplyTo = $"{json["apply-to"]}",
            Priority = $"{json["priority"]}",
            Summary = string.Join(", ", definition.Select(static one => $"{one.Key}={one.Value}")),
        };

        // An empty field means no value, but an empty name is the default exchange.
        foreach (var (name, _, _) in Keys.Where(key => $"{definition[key.Name]}".Length > 0))
        {
            policy.Values[name] = $"{definition[name]}";
            definition.Remove(name);
        }

        policy.Others = definition.Count > 0 ? definition.ToJsonString() : "";
        return policy;
    }

    public byte[] ToBody()
    {
        var definition = new JsonObject(JsonInput.Fields("Other keys", Others));
        foreach (var (name, isNumber, _) in Keys)
        {
            if (Values.GetValueOrDefault(name) is { Length: > 0 } text)
            {
                // The broker reports a value that is no number.
                definition[name] = isNumber && long.TryParse(text, out var number) ? number : text;
            }
        }

        return JsonSerializer.SerializeToUtf8Bytes(new JsonObject
        {
            ["pattern"] = Pattern,
            ["apply-to"] = ApplyTo,
            ["priority"] = Priority,
            ["definition"] = definition,
        });
    }
}
