using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Topology;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Amqp.Management;

/// <summary>Lists, creates and deletes bindings. A path can name their source and their destination.</summary>
internal static class BindingResource
{
    private const int HashBytes = 9;

    public static async Task<ManagementReply> ListAsync(ManagementCall call) =>
        ManagementReply.List((await FindAllAsync(call)).Select(Describe));

    public static async Task<ManagementReply> GetAsync(ManagementCall call) =>
        ManagementReply.Json(Describe(await FindAsync(call)));

    public static async Task<ManagementReply> PostAsync(ManagementCall call)
    {
        var (source, queue) = (ExchangeResource.NameOf(call, "source")!, call.FindName("queue"));
        var destination = queue ?? ExchangeResource.NameOf(call, "exchange")!;
        var binding = await BindAsync(call.Host, source, destination, queue is null, call.Body, call.Aborted);
        return ManagementReply.Created with
        {
            Location = $"{Uri.EscapeDataString(destination)}/{Uri.EscapeDataString(KeyOf(binding))}",
        };
    }

    public static async Task<ManagementReply> DeleteAsync(ManagementCall call)
    {
        var binding = await FindAsync(call);
        await using var queues = new QueueDeclarations(call.Host);

        // Fails for a connection's exclusive queue.
        _ = binding.ToExchange ? null : queues.Get(binding.Destination);
        await new ExchangeDeclarations(call.Host).UnbindAsync(binding, call.Aborted);
        return ManagementReply.NoContent;
    }

    public static BindingDefinition Parse(
        string virtualHost, string source, string destination, bool toExchange, JsonBody body) =>
        new(source, destination)
        {
            VirtualHost = virtualHost,
            ToExchange = toExchange,
            RoutingKey = ManagementRoute.RequireShort("routing_key", body.Text("routing_key") ?? ""),
            ArgumentTable = BindingArguments.Decode(body.Table("arguments").EncodeCanonical()),
        };

    public static async Task<BindingDefinition> BindAsync(
        VirtualHost host,
        string source,
        string destination,
        bool toExchange,
        JsonBody body,
        CancellationToken cancellationToken)
    {
        var binding = Parse(host.Name, source, destination, toExchange, body);
        host.Mentioned.Add(source);
        host.Mentioned.Add(destination);
        await using var queues = new QueueDeclarations(host);
        var queue = toExchange ? null : queues.Get(destination);
        await new ExchangeDeclarations(host).BindAsync(binding, queue, cancellationToken);
        return binding;
    }

    /// <summary>The binding as in <c>definitions.json</c>.</summary>
    public static JsonObject Definition(BindingDefinition binding) => new()
    {
        ["source"] = binding.Source,
        ["vhost"] = binding.VirtualHost,
        ["destination"] = binding.Destination,
        ["destination_type"] = binding.ToExchange ? "exchange" : "queue",
        ["routing_key"] = binding.RoutingKey,
        ["arguments"] = FieldJson.ToJson(FieldTable.Decode(binding.ArgumentTable.Bytes)),
    };

    private static JsonObject Describe(BindingDefinition binding)
    {
        var json = Definition(binding);
        json["properties_key"] = KeyOf(binding);
        return json;
    }

    /// <summary>Tells apart the bindings between two ends. Without arguments it is the same as in RabbitMQ.</summary>
    private static string KeyOf(BindingDefinition binding)
    {
        var key = Uri.EscapeDataString(binding.RoutingKey)
            .Replace("%20", "+", StringComparison.Ordinal)
            .Replace("~", "%7E", StringComparison.Ordinal);
        var arguments = binding.ArgumentTable.Bytes.Span;
        return !arguments.IsEmpty ? $"{key}~{Base64Url.EncodeToString(SHA256.HashData(arguments).AsSpan(0, HashBytes))}"
            : key.Length > 0 ? key
            : "~";
    }

    /// <summary>RabbitMQ decodes the key once more, so a plain routing key works there too.</summary>
    private static async Task<BindingDefinition> FindAsync(ManagementCall call)
    {
        var (bindings, key) = (await FindAllAsync(call), call["key"]);
        return bindings.Find(binding => KeyOf(binding) == key)
            ?? bindings.Find(binding => binding.ArgumentTable.Bytes.IsEmpty && binding.RoutingKey == key)
            ?? throw ManagementException.NotFound();
    }

    /// <summary>The bindings between the ends that the path names, with each queue's implicit binding first.</summary>
    private static async Task<List<BindingDefinition>> FindAllAsync(ManagementCall call)
    {
        var source = FindExchange("source");
        var exchange = FindExchange("exchange");
        var queue = call.FindName("queue") is null ? null : QueueResource.Find(call).Name;
        IEnumerable<(string Name, string VirtualHost)> queues =
            source is { Length: > 0 } || exchange is not null ? []
            : queue is not null ? [(queue, call.Host.Name)]
            : (await Inventory.QueuesAsync(call)).Select(static one => (one.Name, one.VirtualHost));
        var defaults = queues.Select(static one =>
            new BindingDefinition("", one.Name) { VirtualHost = one.VirtualHost, RoutingKey = one.Name });
        return
        [
            .. from binding in defaults.Concat((await Inventory.RoutesAsync(call)).OfType<BindingDefinition>())
               where source is null || binding.Source == source
               where (queue ?? exchange) is null || binding.Destination == (binding.ToExchange ? exchange : queue)
               select binding,
        ];

        string? FindExchange(string parameter) =>
            call.FindName(parameter) is null ? null : ExchangeResource.Find(call, parameter).Definition.Name;
    }
}
