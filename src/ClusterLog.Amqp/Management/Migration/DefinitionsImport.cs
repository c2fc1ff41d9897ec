using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Policies;
using ClusterLog.Amqp.Topology;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Amqp.Management.Migration;

/// <summary>
/// Creates what <see cref="ImportCheck"/> has left in a file. A definition that the broker refuses goes into the
/// report. A transient error ends the import, and repeating it continues from there.
/// </summary>
internal sealed class DefinitionsImport(Func<string, VirtualHost> hostOf, ImportReport report)
{
    private const int ParallelDeclarationsMax = 32;

    /// <summary>An update has at most 1,000 changes, and a binding takes up to three.</summary>
    private const int BatchMax = 250;

    /// <summary>Bindings are last, so that no message reaches a queue before its policy does.</summary>
    public async Task RunAsync(DefinitionsFile file, CancellationToken cancellationToken)
    {
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = ParallelDeclarationsMax,
            CancellationToken = cancellationToken,
        };
        foreach (var host in file.Hosts)
        {
            await CommitAsync(
                hostOf(host.Name), [host], ImportItem.Of, static one => [one.ToChange()], cancellationToken);
        }

        await Parallel.ForEachAsync(file.Exchanges, options, (exchange, token) => TryAsync(
            ImportItem.Of(exchange.Key, exchange.Value),
            () => new ExchangeDeclarations(hostOf(exchange.Key.VirtualHost)).DeclareAsync(exchange.Value, token)));
        await Parallel.ForEachAsync(file.Queues, options, (queue, token) => TryAsync(
            ImportItem.Of(queue.Key, queue.Value), () => DeclareAsync(queue.Key, queue.Value, token)));

        foreach (var policies in file.Policies.GroupBy(static policy => policy.VirtualHost))
        {
            await ImportPoliciesAsync(hostOf(policies.Key), policies, cancellationToken);
        }

        foreach (var bindings in file.Bindings.GroupBy(static binding => binding.VirtualHost))
        {
            var host = hostOf(bindings.Key);
            await CommitAsync(host, bindings, ImportItem.Of, one => Bind(host, one), cancellationToken);
        }
    }

    private static CatalogChange[] Bind(VirtualHost host, BindingDefinition binding) =>
        !binding.ToExchange || host.FindExchange(binding.Destination) is not null
            ? ExchangeChanges.Bind(host.Broker.Catalog, new ExchangeDeclarations(host).Get(binding.Source), binding)
            : throw host.NotFound("exchange", binding.Destination);

    private static bool IsRefusal(Exception error) =>
        error is AmqpException or ClusterLogException { IsTransient: false };

    private async Task DeclareAsync(QueueName name, QueueDefinition queue, CancellationToken cancellationToken)
    {
        await using var queues = new QueueDeclarations(hostOf(name.VirtualHost));
        await queues.DeclareAsync(name.Name, queue, cancellationToken);
    }

    private async Task ImportPoliciesAsync(
        VirtualHost host, IEnumerable<Policy> policies, CancellationToken cancellationToken)
    {
        // A policy takes effect when it is stored. In this order, none reaches a queue that a later one takes over.
        await CommitAsync(
            host,
            policies.OrderByDescending(static one => one.Priority)
                .ThenBy(static one => one.Name, StringComparer.Ordinal),
            ImportItem.Of,
            static policy => [CatalogChange.Put(policy.ToEntry())],
            cancellationToken);
        foreach (var policy in policies)
        {
            host.Ignored.OfPolicy(policy.Name, policy.Table.Keys.Where(PolicyKeys.Hints.Contains));
        }

        if (!await host.WaitForPoliciesAsync(target: null, cancellationToken))
        {
            report.Warn($"vhost '{host.Name}'", "some queues do not have their policies yet; the brokers log why");
        }
    }

    /// <summary>Commits in batches. A refused batch is repeated item by item, to name those at fault.</summary>
    private async Task CommitAsync<T>(
        VirtualHost host,
        IEnumerable<T> items,
        Func<T, ImportItem> describe,
        Func<T, CatalogChange[]> plan,
        CancellationToken cancellationToken)
    {
        foreach (var batch in items.Chunk(BatchMax))
        {
            try
            {
                await UpdateAsync(batch);
                report.Count(describe(batch[0]).Section, isNew: true, batch.Length);
            }
            catch (Exception error) when (IsRefusal(error))
            {
                foreach (var item in batch)
                {
                    await TryAsync(describe(item), () => UpdateAsync([item]));
                }
            }
        }

        Task UpdateAsync(T[] batch) => host.UpdateAsync(
            async token =>
            {
                var version = await host.Admin.Catalog.ChangeAsync([.. batch.SelectMany(plan)], token);
                await host.UntilAsync(() => host.Broker.Version >= version, token);
            },
            cancellationToken);
    }

    private async ValueTask TryAsync(ImportItem item, Func<Task> create)
    {
        try
        {
            await create();
            report.Count(item.Section, isNew: true);
        }
        catch (Exception error) when (IsRefusal(error))
        {
            report.Fail(item, error, hostOf(item.Host));
        }
    }
}
