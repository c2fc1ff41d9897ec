using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterLog.Protocol.Catalog.Kinds;
using ClusterLog.Protocol.Redrives;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Protocol.Catalog;

/// <summary>Removes from a catalog entry the other resources and users that its reader may not describe.</summary>
internal static class CatalogFilter
{
    private const string Hidden = NameFilter.Hidden;
    private const string AmqpQueueKind = "amqp.queue";
    private const string RedrivePolicy = "RedrivePolicy";
    private const string TargetArn = "deadLetterTargetArn";

    /// <summary>
    /// A route to a hidden destination keeps its key and loses its value. Lists of routes then omit it, but whoever
    /// deletes its source still deletes it too.
    /// </summary>
    public static CatalogEntry Apply(NameFilter names, string reader, CatalogEntry entry)
    {
        if (names.ShowsAll)
        {
            return entry;
        }

        var isOwn = entry.Writer == reader;
        return entry with
        {
            Value = HasHiddenDestination(names, entry) ? default : ValueOf(names, entry, isOwn),
            OwnerTopic = Owner(entry.OwnerTopic, names.ShowsTopic),
            OwnerSubscription = Owner(entry.OwnerSubscription, names.ShowsQueue),
            Writer = isOwn || entry.Writer.Length == 0 ? entry.Writer : Hidden,
            WriterHost = isOwn ? entry.WriterHost : string.Empty,
        };

        string Owner(string name, Func<string, bool> shows) =>
            name.Length == 0 || name == entry.Key.Resource || shows(name) ? name : Hidden;
    }

    /// <summary>The destination of an HTTP subscription is its own queue, whose ACLs so guard the URL.</summary>
    public static bool HasHiddenDestination(NameFilter names, CatalogEntry entry) => RouteDefinition.Of(entry) switch
    {
        BindingDefinition binding => !names.ShowsQueue(binding.DestinationResource),
        SnsSubscriptionDefinition subscription => !names.ShowsQueue(subscription.Destination),
        _ => false,
    };

    /// <summary>Hides the dead-letter queue in an SQS or SNS redrive policy.</summary>
    public static string ApplyToRedrivePolicy(NameFilter names, string policy)
    {
        var arn = JsonText.Parse(policy) is { ValueKind: JsonValueKind.Object } json
            && json.TryGetProperty(TargetArn, out var target) ? target.ToString() : string.Empty;
        var name = arn[(arn.LastIndexOf(':') + 1)..];
        return name.Length == 0 || names.ShowsQueue(QueueNames.Of(name))
            ? policy
            : policy.Replace($":{name}\"", $":{Hidden}\"", StringComparison.Ordinal);
    }

    /// <summary>An AMQP exchange in the virtual host of <paramref name="resource"/>, or the placeholder.</summary>
    public static string? ApplyToExchange(NameFilter names, string resource, string? exchange) =>
        exchange is { Length: > 0 } && !names.ShowsTopic(AmqpValues.Sibling(resource, exchange)) ? Hidden : exchange;

    /// <summary>Whether a put would store a placeholder that its writer has read from a listing.</summary>
    public static bool HasPlaceholder(CatalogEntry entry) => RouteDefinition.Of(entry) switch
    {
        ExchangeDefinition exchange => exchange.AlternateExchange == Hidden,
        SnsSubscriptionDefinition subscription => subscription.DeadLetterQueue == Hidden,
        _ => CatalogKinds.Of(entry) is { Writers: Writers.QueueOwners, Hide: not null }
            && entry.Value.Span.IndexOf("__hidden"u8) >= 0,
    };

    /// <summary>Hides the exchange in this field of a JSON value.</summary>
    public static HideNames HideExchange(string field) =>
        (names, entry, _) => Edit(entry, value => HideExchange(names, entry, value, field));

    public static ReadOnlyMemory<byte> HideDeadLetterQueue(NameFilter names, CatalogEntry entry, bool isOwn) =>
        Edit(entry, value => HideDeadLetterQueue(names, value));

    public static ReadOnlyMemory<byte> HideInJob(NameFilter names, CatalogEntry entry, bool isOwn) =>
        StoredRedrive.Of(entry) is { } job ? ApplyToJob(names, job, isOwn).Encode() : entry.Value;

    private static ReadOnlyMemory<byte> ValueOf(NameFilter names, CatalogEntry entry, bool isOwn) =>
        !entry.Value.IsEmpty && CatalogKinds.Of(entry).Hide is { } hide ? hide(names, entry, isOwn) : entry.Value;

    // The failure of another user's job can name that user and the queues that it tried to reach.
    private static StoredRedrive ApplyToJob(NameFilter names, StoredRedrive job, bool isOwn) => job with
    {
        Destination = job.Destination.Length == 0 || names.ShowsQueue(job.Destination) ? job.Destination : Hidden,
        Failure = isOwn || job.Failure.Length == 0 ? job.Failure
            : job.LacksSource ? $"A message cannot be moved: {StoredRedrive.NoSourceFailure}"
            : $"The job failed with {job.Error}. Its user can see the details.",
    };

    private static bool HideExchange(NameFilter names, CatalogEntry entry, JsonObject value, string field)
    {
        var exchange = (string?)value[field];
        if (exchange is "")
        {
            // The default exchange takes the routing key as the name of a queue.
            var keyField = entry.Key.Kind == AmqpQueueKind ? "deadLetterRoutingKey" : "routingKey";
            return (string?)value[keyField] is { Length: > 0 } queue
                && !names.ShowsQueue(AmqpValues.Sibling(entry.Key.Resource, queue))
                && Replace(value, keyField, Hidden);
        }

        return Replace(value, field, ApplyToExchange(names, entry.Key.Resource, exchange));
    }

    private static bool HideDeadLetterQueue(NameFilter names, JsonObject value) =>
        value["Attributes"] is JsonObject attributes
        && (string?)attributes[RedrivePolicy] is { } policy
        && Replace(attributes, RedrivePolicy, ApplyToRedrivePolicy(names, policy));

    private static bool Replace(JsonObject value, string field, string? text)
    {
        if ((string?)value[field] == text)
        {
            return false;
        }

        value[field] = text;
        return true;
    }

    // A value that hides nothing keeps its bytes, because renewing a route compares them.
    private static ReadOnlyMemory<byte> Edit(CatalogEntry entry, Func<JsonObject, bool> hide)
    {
        try
        {
            var options = new JsonNodeOptions { PropertyNameCaseInsensitive = true };
            return JsonNode.Parse(entry.Value.Span, options) is JsonObject value && hide(value)
                ? Encoding.UTF8.GetBytes(value.ToJsonString())
                : entry.Value;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or ArgumentException)
        {
            // Any client can write a malformed value. It refers to nothing.
            return entry.Value;
        }
    }
}
