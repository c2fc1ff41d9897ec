using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Policies;
using ClusterLog.Client;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Steps;

namespace ClusterLog.Amqp.Topology;

/// <summary>Declares, binds and deletes exchanges. The broker validates and authorizes each change.</summary>
internal sealed class ExchangeDeclarations(VirtualHost host)
{
    private CatalogSnapshot Catalog => host.Broker.Catalog;

    /// <summary>Takes the alternate exchange out of the table, and keeps the rest as the other arguments.</summary>
    public static ExchangeDefinition WithArguments(ExchangeDefinition definition, FieldTable arguments)
    {
        const string Name = ExchangeTypes.AlternateArgument;
        arguments.Remove(Name, out var alternate);
        return alternate is { Type: '\0' or 'V' } or { Type: 'S', Bytes.Length: <= byte.MaxValue }
            ? definition with
            {
                AlternateExchange = alternate.Text,
                ArgumentTable = BindingArguments.Decode(arguments.EncodeCanonical()),
            }
            : throw AmqpException.Precondition($"invalid arg '{Name}': expected a string of up to 255 bytes");
    }

    public Exchange Get(string name) => Find(name) ?? throw host.NotFound("exchange", name);

    public Task DeclareAsync(ExchangeDefinition definition, CancellationToken cancellationToken) => host.UpdateAsync(
        token =>
        {
            var catalog = Catalog;
            if (Find(definition.Name) is { } existing)
            {
                // As in RabbitMQ, the alternate exchange is the only argument that is compared.
                var compared = definition with { ArgumentTable = existing.Definition.ArgumentTable };
                Definitions.RequireEquivalent(
                    host.Describe("exchange", definition.Name), compared, existing.Definition.AsDeclared(), HideNames);
                host.Ignored.OfExchange(definition);
                return Task.CompletedTask;
            }

            RequireUnreserved(definition.Name);
            return CreateAsync(catalog, definition, token);
        },
        cancellationToken);

    public Task DeleteAsync(string name, bool ifUnused, CancellationToken cancellationToken) => host.UpdateAsync(
        token =>
        {
            RequireUnreserved(name);
            return Find(name) is { Bindings.Length: > 0 } && ifUnused
                ? throw AmqpException.Precondition($"{host.Describe("exchange", name)} in use")
                : ApplyAsync(ExchangeChanges.Delete(Catalog, host.ResourceOf(name), ifUnused), token);
        },
        cancellationToken);

    /// <summary>Binds a queue, or an exchange if <paramref name="queue"/> is null.</summary>
    public Task BindAsync(BindingDefinition binding, Queue? queue, CancellationToken cancellationToken) =>
        host.UpdateAsync(
            async token =>
            {
                var (catalog, source) = (Catalog, Get(binding.Source));
                var destination = queue?.Topic ?? Get(binding.Destination).Resource;
                var existing = catalog.Find(binding.Key);
                if (existing is not null)
                {
                    // Clients repeat their bindings on every start, which should not cost a commit.
                    host.Authorize("AmqpBind", destination, AclOperation.Write);
                    if (host.Broker.Routes.IsTrusted(existing))
                    {
                        return;
                    }
                }

                try
                {
                    await ApplyAsync([ExchangeChanges.Bind(catalog, source, binding)], token);
                }
                catch (ClusterLogException error) when (error.Code == ErrorCode.AccessDenied && existing is not null)
                {
                    // Repeating a binding needs no right to create one. It stays as it is.
                }
            },
            cancellationToken);

    public Task UnbindAsync(BindingDefinition binding, CancellationToken cancellationToken) => host.UpdateAsync(
        token => ApplyAsync(Find(binding.Source) is null ? [] : [[CatalogChange.Delete(binding.Key)]], token),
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

    private ExchangeDefinition HideNames(ExchangeDefinition exchange) => exchange with
    {
        AlternateExchange =
            CatalogFilter.ApplyToExchange(host.Names, exchange.Key.Resource, exchange.AlternateExchange),
    };

    private static void RequireUnreserved(string name)
    {
        if (name.StartsWith("amq.", StringComparison.Ordinal))
        {
            throw new AmqpException(ReplyCode.AccessRefused, $"exchange name '{name}' contains reserved prefix 'amq.*'");
        }
    }

    private async Task CreateAsync(
        CatalogSnapshot catalog, ExchangeDefinition definition, CancellationToken cancellationToken)
    {
        await ApplyAsync(ExchangeChanges.Declare(catalog, definition), cancellationToken);
        host.Ignored.OfExchange(definition);
        await host.WaitForPoliciesAsync(definition.Key, cancellationToken);
    }

    private async Task ApplyAsync(IEnumerable<CatalogChange[]> updates, CancellationToken cancellationToken)
    {
        var steps = updates.Select(ChangeStep.AlterCatalog).ToList();
        await host.Admin.PreviewAsync(steps, cancellationToken);
        foreach (var step in steps)
        {
            var version = await host.Admin.Catalog.ChangeAsync(step.Changes, cancellationToken);
            await host.UntilAsync(() => host.Broker.Version >= version, cancellationToken);
        }
    }
}
