using System.Text.Json.Nodes;
using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Policies;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Amqp.Management.Migration;

/// <summary>Writes the topology that the caller may describe, as a file that RabbitMQ 4 accepts.</summary>
internal static class DefinitionsExport
{
    public static async Task<ManagementReply> GetAsync(ManagementCall call)
    {
        // A Redis group would come back as an unrelated queue that takes the group's name.
        var catalog = call.Broker.Catalog;
        var queues = (await Inventory.QueuesAsync(call))
            .Where(queue => queue.Protocol != QueueProtocol.Redis || !ResourceOwner.IsRedis(catalog, queue.Topic))
            .Where(queue => call.HostOf(queue.VirtualHost).FindQueue(queue.Name) is { Definition.Exclusive: false })
            .ToList();
        var routes = await Inventory.RoutesAsync(call);
        var exchanges = routes.OfType<ExchangeDefinition>().ToList();
        var queueNames = queues.Select(static one => new QueueName(one.Name, one.VirtualHost)).ToHashSet();
        var bindings = routes.OfType<BindingDefinition>().Where(binding => binding.ToExchange
            ? call.HostOf(binding.VirtualHost).FindExchange(binding.Destination) is not null
            : queueNames.Contains(new(binding.Destination, binding.VirtualHost)));
        var (policies, ofOperators) = (Policies(call, isOperator: false), Policies(call, isOperator: true));
        var hosts = Inventory.VirtualHostsOf(call, queues, routes)
            .Union(policies.Concat(ofOperators).Select(static policy => (string)policy["vhost"]!));

        JsonObject file = call.VirtualHostName is { } only
            ? new()
            {
                ["rabbitmq_definition_format"] = "single_virtual_host",
                ["original_vhost_name"] = only,
                ["metadata"] = Metadata(only),
            }
            : new()
            {
                ["rabbitmq_definition_format"] = "cluster",
                ["vhosts"] = Section(
                    hosts.Select(host => new JsonObject { ["name"] = host, ["metadata"] = Metadata(host) })),
                ["users"] = new JsonArray(),
                ["permissions"] = new JsonArray(),
            };
        file["parameters"] = Section(ofOperators.Select(AsParameter));
        file["policies"] = Section(policies);
        file["queues"] = Section(queues.Select(queue => WithType(QueueResource.Definition(call, queue))));
        file["exchanges"] = Section(exchanges.Select(ExchangeResource.Definition));
        file["bindings"] = Section(bindings.Select(BindingResource.Definition));
        return ManagementReply.Json(file);

        JsonObject Metadata(string host) =>
            VirtualHostResource.Metadata(call.HostOf(host), queues.Exists(one => one.VirtualHost == host));

        JsonArray Section(IEnumerable<JsonObject> items) => [.. items.Select(WithHost)];

        JsonNode WithHost(JsonObject item)
        {
            _ = call.VirtualHostName is not null && item.Remove("vhost");
            return item;
        }
    }

    /// <summary>RabbitMQ 4 refuses the keys of mirroring, and a policy without keys.</summary>
    private static List<JsonObject> Policies(ManagementCall call, bool isOperator)
    {
        List<JsonObject> policies = [];
        foreach (var policy in PolicyResource.FindAll(call, isOperator))
        {
            var json = PolicyResource.Definition(policy);
            var definition = json["definition"]!.AsObject();
            var removed = PolicyKeys.Mirroring.Where(definition.Remove).ToList();

            // Those keys kept the policy from quorum queues.
            if (removed.Exists(static key => !PolicyKeys.Suits(key, Policy.QuorumQueues))
                && policy.ApplyTo is Policy.All or Policy.Queues
                && !definition.ContainsKey(PolicyKeys.AlternateExchange))
            {
                json["apply-to"] = Policy.ClassicQueues;
            }

            if (definition.Count > 0)
            {
                policies.Add(json);
            }
        }

        return policies;
    }

    private static JsonObject AsParameter(JsonObject policy)
    {
        var (host, name) = ((string?)policy["vhost"], (string?)policy["name"]);
        policy.Remove("vhost");
        policy.Remove("name");
        return new() { ["vhost"] = host, ["component"] = "operator_policy", ["name"] = name, ["value"] = policy };
    }

    /// <summary>A queue without a type would get the default of the virtual host that imports it.</summary>
    private static JsonObject WithType(JsonObject queue)
    {
        var arguments = queue["arguments"]!.AsObject();
        if (arguments[QueueArguments.QueueType]?.ToString() is null or "undefined")
        {
            arguments[QueueArguments.QueueType] = QueueResource.TypeThatTakes(arguments);
        }

        return queue;
    }
}
