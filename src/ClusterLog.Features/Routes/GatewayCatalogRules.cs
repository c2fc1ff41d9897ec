using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Features.Routes;

/// <summary>The rules for exchanges, SNS topics, policies and queue arguments, whichever client writes them.</summary>
internal sealed class GatewayCatalogRules : ICatalogRules
{
    public bool IsRenewal(MetadataSnapshot snapshot, CatalogChange change) => RouteRules.IsRenewal(snapshot, change);

    public IReadOnlyList<CatalogChange> Expand(
        ServiceRequest request, IReadOnlyList<CatalogChange> changes, string? newQueue)
    {
        foreach (var change in changes.Where(static change => change.Action == CatalogAction.Put))
        {
            QueueEntryRules.Check(request.Access, change.Entry, newQueue);
        }

        return PolicyRules.Admit(request, changes);
    }

    public CatalogChange[] Admit(ServiceRequest request, CatalogChange[] changes) => RouteRules.Admit(request, changes);

    public CatalogEntry Show(Authorizer access, MetadataSnapshot snapshot, CatalogEntry entry) =>
        RouteRules.Show(access, snapshot, entry);
}
