using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Policies;
using ClusterLog.Amqp.Topology;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Amqp.Management.Migration;

/// <summary>A definition as the report names it.</summary>
/// <param name="Section">The section of the file that has it.</param>
/// <param name="What">Starts its lines in the report.</param>
/// <param name="Host">The name of its virtual host.</param>
/// <param name="Names">The queues and exchanges that it names.</param>
internal sealed record ImportItem(string Section, string What, string Host, IReadOnlyList<string?> Names)
{
    /// <summary>Its entry, if that needs rights on the whole virtual host.</summary>
    private CatalogKey? Guarded { get; init; }

    public static ImportItem Of(VirtualHostDefinition host) =>
        new("vhosts", $"vhost '{PrintableText.Shorten(host.Name)}'", host.Name, []) { Guarded = host.Key };

    public static ImportItem Of(QueueName name, ExchangeDefinition exchange) =>
        new("exchanges", Describe("exchange", name), name.VirtualHost, [name.Name, exchange.AlternateExchange]);

    public static ImportItem Of(QueueName name, QueueDefinition queue) => new(
        "queues",
        Describe("queue", name),
        name.VirtualHost,
        [name.Name, queue.DeadLetterExchange, queue.DeadLetterRoutingKey]);

    public static ImportItem Of(Policy policy)
    {
        var what = Describe(policy.IsOperator ? "operator policy" : "policy", new(policy.Name, policy.VirtualHost));
        return new("policies", what, policy.VirtualHost, []) { Guarded = policy.Key };
    }

    public static ImportItem Of(BindingDefinition binding)
    {
        var what = Describe(
            $"binding of '{PrintableText.Shorten(binding.Source)}' to {(binding.ToExchange ? "exchange" : "queue")}",
            new(binding.Destination, binding.VirtualHost));
        return new("bindings", what, binding.VirtualHost, [binding.Source, binding.Destination]);
    }

    /// <summary>The broker's refusal with the file's names in place of the stored ones.</summary>
    /// <param name="refusal">What the broker answered.</param>
    /// <param name="host">An instance that no other thread uses.</param>
    public string Explain(ClusterLogException refusal, VirtualHost host)
    {
        foreach (var name in Names)
        {
            host.Mentioned.Add(name);
        }

        var reason = refusal.Code == ErrorCode.AccessDenied && Guarded is { } key
            ? PolicyRights.Denial(key, refusal)
            : refusal;
        return host.Explain(AmqpException.From(reason), refusal).Message;
    }

    private static string Describe(string kind, QueueName name) =>
        $"{kind} '{PrintableText.Shorten(name.Name)}' in vhost '{PrintableText.Shorten(name.VirtualHost)}'";
}
