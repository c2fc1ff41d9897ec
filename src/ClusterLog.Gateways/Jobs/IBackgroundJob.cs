using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Gateways.Jobs;

/// <summary>
/// Work that runs for each catalog entry of a kind, as the entry's writer, on one live broker. While brokers cannot reach each other,
/// two may run it, so it must rely on leases or conditional updates. Register it as a singleton service.
/// </summary>
internal interface IBackgroundJob
{
    string Kind { get; }

    /// <summary>Whether the entry has work. Asked again when the catalog changes.</summary>
    bool IsNeeded(CatalogEntry entry) => true;

    /// <summary>
    /// Starts the work in place of <see cref="RunAsync"/> if the broker authorized it when the entry was written. It
    /// then needs no account. Null otherwise.
    /// </summary>
    Task? RunAsBroker(CatalogEntry entry, CancellationToken cancellationToken) => null;

    /// <summary>Retried with backoff if it throws. After it returns, it runs again only if the entry changes or moves to another broker.</summary>
    /// <param name="cancellationToken">Cancelled when the entry changes, is deleted or moves, or the writer's session ends.</param>
    Task RunAsync(CatalogEntry entry, ClientLease lease, CancellationToken cancellationToken);
}
