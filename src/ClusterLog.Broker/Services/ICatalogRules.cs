using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Broker.Services;

/// <summary>What a feature requires of its kinds of catalog entry, beyond their descriptors.</summary>
internal interface ICatalogRules
{
    /// <summary>Whether a put only renews an entry, which needs no more rights than creating it.</summary>
    bool IsRenewal(MetadataSnapshot snapshot, CatalogChange change);

    /// <summary>Authorizes an update, and returns it with the changes that it implies.</summary>
    /// <param name="newQueue">A queue that the same commit creates.</param>
    IReadOnlyList<CatalogChange> Expand(ServiceRequest request, IReadOnlyList<CatalogChange> changes, string? newQueue);

    /// <summary>Validates the changes once they name their writer, and marks what that writer may do.</summary>
    CatalogChange[] Admit(ServiceRequest request, CatalogChange[] changes);

    /// <summary>An entry as listings show it.</summary>
    CatalogEntry Show(Authorizer access, MetadataSnapshot snapshot, CatalogEntry entry);
}
