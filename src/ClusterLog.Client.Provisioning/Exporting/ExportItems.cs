using System.Text.Json.Nodes;
using ClusterLog.Client.Provisioning.Declarations;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Client.Provisioning.Exporting;

/// <summary>Turns routes, roles, ACLs and quotas into the items of a definition. Pure.</summary>
internal static class ExportItems
{
    /// <summary>An item with the values that are not null.</summary>
    public static JsonObject Item(params (string Key, JsonNode? Value)[] values) =>
        new(values.Where(static one => one.Value is not null)
            .Select(static one => KeyValuePair.Create(one.Key, one.Value)));

    /// <summary>Null if there are no values.</summary>
    public static JsonObject? Map(IEnumerable<KeyValuePair<string, string>> values) =>
        Map(values.Select(static one => KeyValuePair.Create(one.Key, (JsonNode?)one.Value)));

    /// <inheritdoc cref="Map(IEnumerable{KeyValuePair{string, string}})"/>
    public static JsonObject? Map(IEnumerable<KeyValuePair<string, JsonNode?>> values) =>
        new JsonObject(values.OrderBy(static one => one.Key, StringComparer.Ordinal)) is { Count: > 0 } map
            ? map : null;

    /// <summary>The attributes that a client can set, and that do not have their defaults.</summary>
    public static JsonObject? OfAttributes(
        IReadOnlyDictionary<string, string> stored, IReadOnlyDictionary<string, AwsAttribute> table) =>
        Map(stored.Where(one => table.TryGetValue(one.Key, out var attribute) && one.Value != attribute.Default));

    public static JsonObject OfRoute(RouteDefinition route) => route switch
    {
        ExchangeDefinition exchange => Item(
            ("name", exchange.Name),
            ("type", exchange.Type),
            ("vhost", HostOf(exchange.VirtualHost)),
            ("durable", exchange.Durable ? null : false),
            ("internal", exchange.Internal ? true : null),
            ("alternateExchange", exchange.AsDeclared().AlternateExchange),
            ("arguments", Map(exchange.Arguments))),
        BindingDefinition binding => Item(
            ("exchange", binding.Source),
            (binding.ToExchange ? "toExchange" : "queue", binding.Destination),
            ("routingKey", binding.RoutingKey.Length == 0 ? null : binding.RoutingKey),
            ("vhost", HostOf(binding.VirtualHost)),
            ("arguments", Map(binding.Arguments))),
        SnsTopicDefinition topic => Item(
            ("name", topic.Name),
            ("attributes", OfAttributes(topic.Attributes, AwsAttributes.OfTopics)),
            ("tags", Map(topic.Tags))),
        SnsSubscriptionDefinition subscription => Item(
            ("topic", subscription.Topic),
            ("queue", subscription.Queue),
            ("attributes", OfAttributes(subscription.Attributes, AwsAttributes.OfSubscriptions))),
        _ => throw new ArgumentException($"Unknown route {route.Key}.", nameof(route)),
    };

    /// <summary>Brokers give the first admin its role, so that is left out.</summary>
    public static IEnumerable<JsonObject> OfRoles(IEnumerable<UserDescription> users, Func<string, bool> includes) =>
        users.SelectMany(static user => user.Roles, static (user, role) => (Role: role, User: user.Name))
            .Where(one => includes(one.Role) && one != (SecurityNames.Admin, SecurityNames.Admin))
            .GroupBy(static one => one.Role, static one => one.User)
            .OrderBy(static role => role.Key, StringComparer.Ordinal)
            .Select(static role => Item(("name", role.Key), ("users", List(role))));

    /// <summary>One item for all operations of a principal on a resource.</summary>
    public static IEnumerable<JsonObject> OfAcls(IEnumerable<AclEntry> acls) => acls
        .GroupBy(static acl => acl with { Operation = AclOperation.All, IsDeny = false })
        .OrderBy(static rules => rules.Key.ToString(), StringComparer.Ordinal)
        .Select(static rules => Item(
            ("principal", rules.Key.Principal),
            (AccessReader.WordFor(rules.Key.ResourceType), ResourceOf(rules.Key)),
            ("allow", Operations(rules.Where(static acl => !acl.IsDeny))),
            ("deny", Operations(rules.Where(static acl => acl.IsDeny))),
            ("host", rules.Key.Host == SecurityNames.Any ? null : rules.Key.Host)));

    public static JsonObject OfQuota(string user, Quota quota) => Item(
        ("user", user),
        ("produceBytes", quota.ProduceBytesPerSecond),
        ("fetchBytes", quota.FetchBytesPerSecond),
        ("requests", quota.RequestsPerSecond),
        ("connections", quota.Connections));

    private static JsonValue ResourceOf(AclEntry acl) => acl.ResourceType == AclResourceType.Cluster
        ? JsonValue.Create(true)
        : JsonValue.Create(acl.IsPrefix ? acl.ResourceName + "*" : acl.ResourceName);

    private static JsonArray? Operations(IEnumerable<AclEntry> acls) =>
        List(acls.Select(static acl => acl.Operation).Order().Select(AccessReader.WordFor));

    private static JsonArray? List(IEnumerable<string> texts) =>
        new JsonArray([.. texts.Select(static text => (JsonNode)text)]) is { Count: > 0 } list ? list : null;

    private static string? HostOf(string host) => host == QueueNames.DefaultVirtualHost ? null : host;
}
