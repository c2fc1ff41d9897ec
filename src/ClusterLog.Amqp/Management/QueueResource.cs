using System.Text.Json.Nodes;
using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Topology;
using ClusterLog.Client;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Amqp.Management;

/// <summary>Lists, declares, purges and deletes queues.</summary>
internal static class QueueResource
{
    /// <summary>RabbitMQ refuses these on a classic queue.</summary>
    private static readonly string[] QuorumArguments =
        ["x-delivery-limit", "x-quorum-initial-group-size", "x-dead-letter-strategy"];

    public static async Task<ManagementReply> ListAsync(ManagementCall call) => ManagementReply.List(
        from queue in await Inventory.QueuesAsync(call)
        let host = call.HostOf(queue.VirtualHost)
        let depth = queue.Unanswered.Count == 0 ? queue.Depth : null
        select Describe(host, queue.Name, queue.StoredName, depth, queue.Partitions));

    /// <summary>Reading a queue here is no use of it, so it does not restart <c>x-expires</c>.</summary>
    public static async Task<ManagementReply> GetAsync(ManagementCall call)
    {
        var queue = Find(call);
        await call.Host.ResolveAsync(queue, call.Aborted);

        // Unlike a description, this waits for a leader. An autoscaler must not take a failover for an empty queue.
        var depth = await call.Admin.Queues.CountAsync(queue.Subscription, call.Aborted);
        var progress = await call.Admin.DescribeSubscriptionAsync(queue.Subscription, call.Aborted);
        return ManagementReply.Json(Describe(call.Host, queue.Name, queue.Subscription, depth, progress.Partitions));
    }

    public static async Task<ManagementReply> PutAsync(ManagementCall call) =>
        await DeclareAsync(call.Host, call["queue"], call.Body, call.Aborted)
            ? ManagementReply.Created
            : ManagementReply.NoContent;

    public static async Task<ManagementReply> DeleteAsync(ManagementCall call)
    {
        await using var queues = new QueueDeclarations(call.Host);
        var (ifUnused, ifEmpty) = (call.Query("if-unused") == "true", call.Query("if-empty") == "true");
        await queues.DeleteAsync(Find(call).Name, ifUnused, ifEmpty, call.Aborted);
        return ManagementReply.NoContent;
    }

    public static async Task<ManagementReply> PurgeAsync(ManagementCall call)
    {
        await using var queues = new QueueDeclarations(call.Host);
        var queue = queues.Streams.RequireNoStream(queues.Get(Find(call).Name), "queue.purge");
        await call.Host.ResolveAsync(queue, call.Aborted);
        await call.Admin.Queues.PurgeAsync(queue.Subscription, call.Aborted);
        return ManagementReply.NoContent;
    }

    /// <summary>Without a connection to own it, the queue cannot be exclusive.</summary>
    public static QueueDefinition Parse(string name, JsonBody body, string defaultType) =>
        ManagementRoute.RequireShort("queue", name).Length == 0 || body.Flag("exclusive", false)
            ? throw ManagementException.BadRequest("a queue that is declared here needs a name and cannot be exclusive")
            : new QueueDefinition(body.Flag("durable", true), Exclusive: false, body.Flag("auto_delete", false))
                .With(body.Table("arguments"), defaultType);

    /// <summary>Returns whether the queue is new.</summary>
    public static async Task<bool> DeclareAsync(
        VirtualHost host, string name, JsonBody body, CancellationToken cancellationToken)
    {
        var definition = Parse(name, body, host.DefaultQueueType);
        host.Mentioned.Add(name);
        host.Mentioned.Add(definition.DeadLetterExchange);
        await using var queues = new QueueDeclarations(host);
        var isNew = queues.Find(name) is null;
        if (isNew && name.StartsWith("amq.", StringComparison.Ordinal))
        {
            throw new AmqpException(ReplyCode.AccessRefused, $"queue name '{name}' contains reserved prefix 'amq.*'");
        }

        await queues.DeclareAsync(name, definition, cancellationToken);
        return isNew;
    }

    /// <summary>The queue as in <c>definitions.json</c>.</summary>
    public static JsonObject Definition(ManagementCall call, QueueSummary queue)
    {
        var host = call.HostOf(queue.VirtualHost);
        return Definition(host, queue.Name, DefinitionOf(host, queue.StoredName));
    }

    /// <summary>The type to report for a queue whose declared arguments name none.</summary>
    public static string TypeThatTakes(JsonObject arguments) =>
        Array.Exists(QuorumArguments, arguments.ContainsKey) ? QueueDefinition.Quorum : QueueDefinition.Classic;

    /// <summary>The queue of the path. Unlike AMQP's methods, it finds the exclusive queues of connections.</summary>
    public static Queue Find(ManagementCall call)
    {
        var (host, name) = (call.Host, call.FindName("queue")!);
        host.Mentioned.Add(name);
        host.Authorize("AmqpQueue", host.ResourceOf(name), AclOperation.Describe, AclResourceType.Subscription);
        return host.FindQueue(name) ?? throw ManagementException.NotFound();
    }

    private static QueueDefinition DefinitionOf(VirtualHost host, string stored)
    {
        var definition = Definitions.Decode<QueueDefinition>(host.Broker.Catalog.Find(QueueDefinition.KeyOf(stored)));
        return new QueueDeclarations(host).HideNames(definition ?? QueueDefinition.Native);
    }

    private static JsonObject Definition(VirtualHost host, string name, QueueDefinition definition) => new()
    {
        ["name"] = name,
        ["vhost"] = host.Name,
        ["durable"] = definition.Durable,
        ["auto_delete"] = definition.AutoDelete,
        ["arguments"] = FieldJson.ToJson(definition.DeclaredArguments()),
    };

    /// <summary>A null depth means that a leader did not answer. The queue then has no counts.</summary>
    private static JsonObject Describe(
        VirtualHost host, string name, string stored, QueueDepth? depth, IReadOnlyList<SubscriptionProgress> partitions)
    {
        var definition = DefinitionOf(host, stored);
        var queue = Definition(host, name, definition);
        queue["type"] = definition.Type ?? TypeThatTakes(queue["arguments"]!.AsObject());
        queue["exclusive"] = definition.Exclusive;
        queue["state"] = depth is null ? "down" : "running";
        queue["consumers"] = host.FindQueue(name) is { } found
            ? new StreamReaders(host).CountConsumers(found)
            : host.Broker.Catalog.CountConsumers(stored);
        queue["delivery_limit"] = definition.DeliveryLimit is { } limit ? limit : (JsonNode)"unlimited";
        PolicyResource.AddTo(queue, host, definition);
        if (partitions.Count > 0)
        {
            queue["message_stats"] = QueueStatistics.RatesOf(partitions);
        }

        return depth is null ? queue : QueueStatistics.AddCounts(queue, depth);
    }
}
