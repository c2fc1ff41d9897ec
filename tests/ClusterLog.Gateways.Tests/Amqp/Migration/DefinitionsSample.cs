namespace ClusterLog.Gateways.Tests.Amqp.Migration;

/// <summary>A file with the forms that RabbitMQ 3.8 to 4.2 and rabbitmqctl export.</summary>
internal static class DefinitionsSample
{
    public const string Secret = "hunter2";

    public static string Of(string host) => $$$"""
        {"rabbit_version": "3.8.9",
         "users": [{"name": "app", "password_hash": "{{{Secret}}}", "tags": ""}],
         "vhosts": [{"name": "{{{host}}}", "limits": []}],
         "permissions": [{"user": "app", "vhost": "{{{host}}}", "configure": "^app", "write": ".*", "read": ".*"}],
         "global_parameters": [{"name": "cluster_name", "value": "rabbit@old"}],
         "parameters": [
          {"vhost": "{{{host}}}", "component": "shovel", "name": "move",
           "value": {"src-uri": "amqp://u:{{{Secret}}}@a"}},
          {"vhost": "{{{host}}}", "component": "operator_policy", "name": "cap",
           "value": {"pattern": "", "definition": {"max-length": 10}, "priority": 0, "apply-to": "queues"}}],
         "policies": [
          {"vhost": "{{{host}}}", "name": "all", "pattern": "^(?!amq\\.).*", "apply-to": "all", "priority": 0,
           "definition": {"ha-mode": "all", "max-length": 99, "federation-upstream-set": "all"}}],
         "queues": [
          {"vhost": "{{{host}}}", "name": "Orders:é", "durable": true, "auto_delete": false, "arguments": []},
          {"vhost": "{{{host}}}", "name": "jobs", "type": "rabbit_quorum_queue", "arguments": {"custom": [1, "a"]}},
          {"vhost": "{{{host}}}", "name": "amq.gen-1", "durable": false, "auto_delete": true, "arguments": {}}],
         "exchanges": [
          {"vhost": "{{{host}}}", "name": "events", "type": "topic",
           "arguments": {"alternate-exchange": "amq.fanout"}}],
         "bindings": [
          {"vhost": "{{{host}}}", "source": "events", "destination": "Orders:é", "destination_type": "queue",
           "routing_key": "order.#", "arguments": {}},
          {"vhost": "{{{host}}}", "source": "events", "destination": "amq.gen-1", "destination_type": "queue",
           "routing_key": "#", "arguments": {}},
          {"vhost": "{{{host}}}", "source": "amq.headers", "destination": "events", "destination_type": "exchange",
           "routing_key": "", "arguments": {"x-match": "any", "n": 1}}]}
        """;
}
