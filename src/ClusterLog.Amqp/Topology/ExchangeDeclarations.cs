using ClusterLog.Amqp.Wire;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Amqp.Topology;

/// <summary>Declares, binds and deletes exchanges.</summary>
internal sealed class ExchangeDeclarations(VirtualHost host)
{
    private const int ChangesMax = 1_000;

    private CatalogSnapshot Catalog => host.Broker.Catalog;

    /// <summary>The changes that delete an exchange with its bindings in both directions, unless it has changed meanwhile.</summary>
    public static IEnumerable<CatalogChange[]> Deletion(CatalogSnapshot catalog, string resource) =>
        new[] { catalog.Find(ExchangeDefinition.KeyOf(resource)), catalog.Find(ExchangeDefinition.BoundKeyOf(resource)) }.OfType<CatalogEntry>()
            .Concat(catalog.List(Binding.Kind).Where(entry => entry.Key.Resource == resource
                || (Definitions.Decode<Binding>(entry) is { ToExchange: true } binding && QueueNames.Of(binding.Destination, binding.VirtualHost) == resource)))
            .Select(static entry => CatalogChange.Delete(entry.Key, entry.Version))
            .Chunk(ChangesMax);

    public Exchange Get(string name) => Find(name) ?? throw host.NotFound("exchange", name);

    public Task DeclareAsync(string name, ExchangeDefinition definition, CancellationToken cancellationToken) => host.UpdateAsync(
        async token =>
        {
            var (catalog, resource) = (Catalog, host.ResourceOf(name));
            if (definition.Type is not ("direct" or "fanout" or "topic" or "headers"))
            {
                throw AmqpException.Precondition($"unknown exchange type '{definition.Type}'");
            }

            if (Find(name) is { } existing)
            {
                Definitions.RequireEquivalent(host.Describe("exchange", name), definition, existing.Definition);
                return;
            }

            RequireUnreserved(name);
            if (definition.AlternateExchange is { } alternate)
            {
                host.Authorize("AmqpExchange", host.ResourceOf(alternate), AclOperation.Write);
            }

            // An abandoned exchange, or a bind that raced with a deletion, may have left entries behind.
            var entry = new CatalogEntry(ExchangeDefinition.KeyOf(resource), Definitions.Encode(definition));
            await ApplyAsync([.. Deletion(catalog, resource), [CatalogChange.Put(entry, CatalogChange.Absent)]], token);
        },
        cancellationToken);

    public Task DeleteAsync(string name, bool ifUnused, CancellationToken cancellationToken) => host.UpdateAsync(
        token =>
        {
            RequireUnreserved(name);
            return Find(name) is { HasBindings: true } && ifUnused
                ? throw AmqpException.Precondition($"{host.Describe("exchange", name)} in use")
                : ApplyAsync(Deletion(Catalog, host.ResourceOf(name)), token);
        },
        cancellationToken);

    /// <summary>Binds a queue, or an exchange if <paramref name="queue"/> is null.</summary>
    public Task BindAsync(string source, Binding binding, Queue? queue, CancellationToken cancellationToken) => host.UpdateAsync(
        token =>
        {
            var from = Get(source);
            host.Authorize("AmqpBind", queue?.Topic ?? Get(binding.Destination).Resource, AclOperation.Write);
            if (from.Definition.Type == "headers")
            {
                new Arguments(FieldTable.Decode(binding.Arguments)).Choice("x-match", "all", "any", "all-with-x", "any-with-x");
            }

            var entry = new CatalogEntry(binding.KeyIn(from.Resource), Definitions.Encode(binding)) { OwnerSubscription = queue?.Subscription ?? "" };
            List<CatalogChange> changes = [CatalogChange.Check(ExchangeDefinition.KeyOf(from.Resource), from.Version), CatalogChange.Put(entry, CatalogChange.Absent)];
            if (from.Definition.AutoDelete)
            {
                changes.Add(CatalogChange.Put(new(ExchangeDefinition.BoundKeyOf(from.Resource), default)));
            }

            return ApplyAsync(Catalog.Find(entry.Key) is null ? [[.. changes]] : [], token);
        },
        cancellationToken);

    public Task UnbindAsync(string source, Binding binding, CancellationToken cancellationToken) => host.UpdateAsync(
        token =>
        {
            host.Authorize("AmqpBind", host.ResourceOf(binding.Destination), AclOperation.Write);
            return ApplyAsync(Find(source) is { } from ? [[CatalogChange.Delete(binding.KeyIn(from.Resource))]] : [], token);
        },
        cancellationToken);

    private Exchange? Find(string name)
    {
        if (name.Length == 0)
        {
            throw new AmqpException(ReplyCode.AccessRefused, "operation not permitted on the default exchange");
        }

        host.Authorize("AmqpExchange", host.ResourceOf(name), AclOperation.Describe);
        return host.FindExchange(name);
    }

    private static void RequireUnreserved(string name)
    {
        if (name.StartsWith("amq.", StringComparison.Ordinal))
        {
            throw new AmqpException(ReplyCode.AccessRefused, $"exchange name '{name}' contains reserved prefix 'amq.*'");
        }
    }

    private async Task ApplyAsync(IEnumerable<CatalogChange[]> updates, CancellationToken cancellationToken)
    {
        foreach (var changes in updates)
        {
            var version = await host.Admin.Catalog.ChangeAsync(changes, cancellationToken);
            await host.UntilAsync(() => host.Broker.Version >= version, cancellationToken);
        }
    }
}
