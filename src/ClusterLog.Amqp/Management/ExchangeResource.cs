using System.Text.Json.Nodes;
using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Topology;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Amqp.Management;

/// <summary>Lists, declares and deletes exchanges.</summary>
internal static class ExchangeResource
{
    private static readonly string[] BuiltInNames =
        ["", "amq.direct", "amq.fanout", "amq.headers", "amq.match", "amq.topic"];

    public static async Task<ManagementReply> ListAsync(ManagementCall call)
    {
        var routes = await Inventory.RoutesAsync(call);
        var queues = call.VirtualHostName is null ? await Inventory.QueuesAsync(call) : [];
        var builtIn = Inventory.VirtualHostsOf(call, queues, routes).SelectMany(host => BuiltIn(call, host));
        return ManagementReply.List(builtIn.Concat(routes.OfType<ExchangeDefinition>()).Select(Definition));
    }

    public static ManagementReply Get(ManagementCall call)
    {
        var exchange = Find(call, "exchange");
        var alternate =
            CatalogFilter.ApplyToExchange(call.Host.Names, exchange.Resource, exchange.Definition.AlternateExchange);
        return ManagementReply.Json(Definition(exchange.Definition with { AlternateExchange = alternate }));
    }

    public static async Task<ManagementReply> PutAsync(ManagementCall call) =>
        await DeclareAsync(call.Host, NameOf(call, "exchange")!, call.Body, call.Aborted)
            ? ManagementReply.Created
            : ManagementReply.NoContent;

    public static async Task<ManagementReply> DeleteAsync(ManagementCall call)
    {
        var name = Find(call, "exchange").Definition.Name;
        await new ExchangeDeclarations(call.Host).DeleteAsync(name, call.Query("if-unused") == "true", call.Aborted);
        return ManagementReply.NoContent;
    }

    public static ExchangeDefinition Parse(string virtualHost, string name, JsonBody body) =>
        ExchangeDeclarations.WithArguments(
            new(ManagementRoute.RequireShort("exchange", name), body.Text("type") ?? "direct")
            {
                VirtualHost = virtualHost,
                Durable = body.Flag("durable", false),
                AutoDelete = body.Flag("auto_delete", false),
                Internal = body.Flag("internal", false),
            },
            body.Table("arguments"));

    /// <summary>Returns whether the exchange is new.</summary>
    public static async Task<bool> DeclareAsync(
        VirtualHost host, string name, JsonBody body, CancellationToken cancellationToken)
    {
        var definition = Parse(host.Name, name, body);
        host.Mentioned.Add(name);
        host.Mentioned.Add(definition.AlternateExchange);
        var isNew = host.FindExchange(name) is null;
        await new ExchangeDeclarations(host).DeclareAsync(definition, cancellationToken);
        return isNew;
    }

    /// <summary>The exchange as in lists and in <c>definitions.json</c>.</summary>
    public static JsonObject Definition(ExchangeDefinition exchange)
    {
        var arguments = FieldJson.ToJson(FieldTable.Decode(exchange.ArgumentTable.Bytes));
        if (exchange.AsDeclared().AlternateExchange is { } alternate)
        {
            arguments["alternate-exchange"] = alternate;
        }

        return new()
        {
            ["name"] = exchange.Name,
            ["vhost"] = exchange.VirtualHost,
            ["type"] = exchange.Type,
            ["durable"] = exchange.Durable,
            ["auto_delete"] = exchange.AutoDelete,
            ["internal"] = exchange.Internal,
            ["arguments"] = arguments,
        };
    }

    /// <summary>Every virtual host has these, so they reveal nothing.</summary>
    public static IEnumerable<ExchangeDefinition> BuiltIn(ManagementCall call, string virtualHost) =>
        BuiltInNames.Select(name => call.Gateway.Topology.Exchanges.Find(virtualHost, name)!.Definition);

    /// <summary>An exchange's name in the path, where the default exchange is <c>amq.default</c>.</summary>
    public static string? NameOf(ManagementCall call, string parameter) =>
        call.FindName(parameter) is var name && name == "amq.default" ? "" : name;

    public static Exchange Find(ManagementCall call, string parameter)
    {
        var (host, name) = (call.Host, NameOf(call, parameter)!);
        if (name.Length > 0)
        {
            host.Mentioned.Add(name);
            host.Authorize("AmqpExchange", host.ResourceOf(name), AclOperation.Describe);
        }

        return host.FindExchange(name) ?? throw ManagementException.NotFound();
    }
}
