using ClusterLog.Gateways.Jobs;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Amqp.Topology;

/// <summary>Removes the catalog entries of auto-delete exchanges that have lost their last binding.</summary>
internal sealed class ExchangeSweeper(ILocalBroker broker) : IBackgroundJob
{
    public string Kind => ExchangeDefinition.BoundKind;

    public bool IsNeeded(CatalogEntry entry) => ExchangeDefinition.IsAbandoned(broker.Catalog, entry.Key.Resource);

    public async Task RunAsync(CatalogEntry entry, ClientLease lease, CancellationToken cancellationToken)
    {
        var (catalog, resource) = (broker.Catalog, entry.Key.Resource);
        var isAbandoned = ExchangeDefinition.IsAbandoned(catalog, resource);
        foreach (var changes in isAbandoned ? ExchangeChanges.Delete(catalog, resource) : [])
        {
            await lease.Client.Admin.Catalog.ChangeAsync(changes, cancellationToken);
        }
    }
}
