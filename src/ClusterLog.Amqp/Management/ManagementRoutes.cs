using ClusterLog.Amqp.Management.Migration;

namespace ClusterLog.Amqp.Management;

/// <summary>The routes of the management API. The first match counts.</summary>
internal static class ManagementRoutes
{
    /// <summary>A message of 16 MiB in base64, with its properties.</summary>
    private const int PublishBytesMax = 24 << 20;

    /// <summary>The first segments of RabbitMQ's routes, which tell an unsupported route from a mistyped one.</summary>
    private static readonly HashSet<string> RabbitMqResources =
    [
        "all-configuration", "auth", "channels", "connections", "definitions", "deprecated-features", "extensions",
        "feature-flags", "federation-links", "global-parameters", "health", "healthchecks", "nodes",
        "operator-policies", "parameters", "permissions", "policies", "rebalance", "reset", "shovels", "stream",
        "topic-permissions", "traces", "user-limits", "users", "vhost-limits", "vhosts",
    ];

    public static IReadOnlyList<ManagementRoute> All { get; } =
    [
        new("GET", "overview", ClusterResource.OverviewAsync),
        new("GET", "version", ClusterResource.Version) { IsLocal = true },
        new("GET", "whoami", ClusterResource.WhoAmI) { IsLocal = true },
        new("GET", "cluster-name", ClusterResource.Name) { IsLocal = true },
        new("GET", "feature-flags", ClusterResource.FeatureFlags) { IsLocal = true },
        new("GET", "nodes", NodeResource.ListAsync),
        new("GET", "nodes/{name}", NodeResource.GetAsync),

        new("GET", "aliveness-test/{vhost}", HealthChecks.InServiceAsync) { IsLocal = true },
        new("GET", "health/checks/is-in-service", HealthChecks.InServiceAsync) { IsLocal = true },
        new("GET", "health/checks/ready-to-serve-clients", HealthChecks.InServiceAsync) { IsLocal = true },
        new("GET", "health/checks/virtual-hosts", HealthChecks.InServiceAsync) { IsLocal = true },
        new("GET", "health/checks/metadata-store/initialized", HealthChecks.InServiceAsync) { IsLocal = true },
        new("GET", "health/checks/alarms", HealthChecks.Alarms) { IsLocal = true },
        new("GET", "health/checks/local-alarms", HealthChecks.LocalAlarms) { IsLocal = true },
        new("GET", "health/checks/port-listener/{port}", HealthChecks.PortListener) { IsLocal = true },
        new("GET", "health/checks/protocol-listener/{names}", HealthChecks.ProtocolListener) { IsLocal = true },
        new("GET", "health/checks/node-is-quorum-critical", HealthChecks.QuorumCriticalAsync),

        new("GET", "vhosts", VirtualHostResource.ListAsync),
        new("GET", "vhosts/{vhost}", VirtualHostResource.GetAsync),
        new("PUT", "vhosts/{vhost}", VirtualHostResource.PutAsync),

        new("GET", "connections", ConnectionResource.ListConnectionsAsync) { IsLocal = true },
        new("GET", "connections/{connection}", ConnectionResource.GetConnectionAsync) { IsLocal = true },
        new("GET", "connections/{connection}/channels", ConnectionResource.ListChannelsAsync) { IsLocal = true },
        new("GET", "vhosts/{vhost}/connections", ConnectionResource.ListConnectionsAsync) { IsLocal = true },
        new("GET", "channels", ConnectionResource.ListChannelsAsync) { IsLocal = true },
        new("GET", "channels/{channel}", ConnectionResource.GetChannelAsync) { IsLocal = true },
        new("GET", "vhosts/{vhost}/channels", ConnectionResource.ListChannelsAsync) { IsLocal = true },
        new("GET", "consumers", ConnectionResource.ListConsumersAsync) { IsLocal = true },
        new("GET", "consumers/{vhost}", ConnectionResource.ListConsumersAsync) { IsLocal = true },

        new("GET", "queues", QueueResource.ListAsync),
        new("GET", "queues/detailed", QueueResource.ListAsync),
        new("GET", "queues/{vhost}", QueueResource.ListAsync),
        new("GET", "queues/{vhost}/{queue}", QueueResource.GetAsync),
        new("PUT", "queues/{vhost}/{queue}", QueueResource.PutAsync),
        new("DELETE", "queues/{vhost}/{queue}", QueueResource.DeleteAsync),
        new("DELETE", "queues/{vhost}/{queue}/contents", QueueResource.PurgeAsync),
        new("POST", "queues/{vhost}/{queue}/get", MessageResource.GetAsync),
        new("GET", "queues/{vhost}/{queue}/bindings", BindingResource.ListAsync),

        new("GET", "exchanges", ExchangeResource.ListAsync),
        new("GET", "exchanges/{vhost}", ExchangeResource.ListAsync),
        new("GET", "exchanges/{vhost}/{exchange}", ExchangeResource.Get),
        new("PUT", "exchanges/{vhost}/{exchange}", ExchangeResource.PutAsync),
        new("DELETE", "exchanges/{vhost}/{exchange}", ExchangeResource.DeleteAsync),
        new("POST", "exchanges/{vhost}/{exchange}/publish", MessageResource.PublishAsync)
        {
            BodyBytesMax = PublishBytesMax,
        },
        new("GET", "exchanges/{vhost}/{source}/bindings/source", BindingResource.ListAsync),
        new("GET", "exchanges/{vhost}/{exchange}/bindings/destination", BindingResource.ListAsync),

        new("GET", "bindings", BindingResource.ListAsync),
        new("GET", "bindings/{vhost}", BindingResource.ListAsync),
        .. BindingsTo("q/{queue}"),
        .. BindingsTo("e/{exchange}"),
        .. new PolicyResource(isOperator: false).Routes("policies"),
        .. new PolicyResource(isOperator: true).Routes("operator-policies"),
        .. DefinitionsResource.Routes("definitions"),
        .. DefinitionsResource.Routes("definitions/{vhost}"),
    ];

    /// <summary>
    /// Splits a request target into its decoded segments after <c>/api/</c>. The server's own decoding would confuse
    /// the names <c>/</c> and <c>%2F</c>, and remove the names <c>.</c> and <c>..</c>.
    /// </summary>
    public static string[] Split(string target)
    {
        var path = target.Split('?', 2)[0];
        var segments = (path.EndsWith('/') ? path[..^1] : path).Split('/');

        // A request through a proxy can have the absolute form, scheme://host/api/...
        var relative = segments is [[.., ':'], "", _, ..] ? segments[3..] : segments[1..];
        return relative is ["api", .. var rest] ? Array.ConvertAll(rest, Uri.UnescapeDataString) : [];
    }

    /// <summary>The methods that a path has routes for.</summary>
    public static string MethodsOf(string[] path) =>
        string.Join(", ", All.Where(route => route.Matches(path)).Select(static route => route.Method).Distinct());

    public static ManagementRoute Find(string method, string[] path) =>
        All.FirstOrDefault(route => route.Method == (method == "HEAD" ? "GET" : method) && route.Matches(path))
        ?? throw Unsupported(method, path);

    // Not 404 for RabbitMQ's routes: a client that deletes a user or a permission would take that for success.
    private static ManagementException Unsupported(string method, string[] path)
    {
        var reason = $"ClusterLog does not support {method} /api/{string.Join('/', path)}.";
        return MethodsOf(path) is { Length: > 0 } allowed
            ? new(405, "method_not_allowed", $"{reason} This path allows: {allowed}.")
            : path is [var first, ..] && RabbitMqResources.Contains(first) ? new(501, "not_implemented", reason)
            : new(404, "Object Not Found", "This port serves only RabbitMQ's management API, such as /api/overview.");
    }

    private static ManagementRoute[] BindingsTo(string destination)
    {
        var path = "bindings/{vhost}/e/{source}/" + destination;
        return
        [
            new("GET", path, BindingResource.ListAsync),
            new("POST", path, BindingResource.PostAsync),
            new("GET", path + "/{key}", BindingResource.GetAsync),
            new("DELETE", path + "/{key}", BindingResource.DeleteAsync),
        ];
    }
}
