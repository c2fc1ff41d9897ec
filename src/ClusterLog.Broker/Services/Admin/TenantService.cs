using ClusterLog.Broker.State.Accounts;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Services.Admin;

/// <summary>Creates, changes, deletes and lists tenants.</summary>
internal sealed class TenantService(ClientServices services)
{
    public async Task AlterAsync(ServiceRequest request, long changeId, TenantChange change, int timeoutMs)
    {
        new SecurityService(services).AuthorizeChange(request);
        var error = changeId == 0 ? "A change needs a random id other than 0." : TenantValidation.Check(change);
        request.AuditChange($"tenant:{change.Name}", error ?? AuditDetails.Of(change));
        if (error is not null)
        {
            throw new BrokerException(ErrorCode.InvalidArgument, error);
        }

        await services.MetadataService.ChangeAsync(
            new AlterTenantCommand(changeId, change),
            "The change is committed",
            services.AdminTimeout(timeoutMs),
            request.Caller.Closed);
    }

    /// <summary>The tenants that the caller may see, by name.</summary>
    /// <param name="name">One tenant, or empty for all.</param>
    public IReadOnlyList<TenantDescription> List(ServiceRequest request, string name)
    {
        services.RequireCaughtUp();
        var snapshot = services.Metadata.Snapshot;
        var visible = request.Access.CanSee(AclResourceType.Cluster, SecurityNames.Any)
            ? snapshot.Security.Tenants.All
            : snapshot.Security.AdministeredBy(request.Caller.Principal.Name);
        var tenants = visible.Where(tenant => name.Length == 0 || tenant.Name == name)
            .OrderBy(static tenant => tenant.Name, StringComparer.Ordinal)
            .ToList();
        if (tenants.Count == 0)
        {
            return [];
        }

        var stored = services.Health?.Sync.Tenants;
        return [.. tenants.Select(tenant => new TenantDescription(
            tenant, snapshot.Census.Of(tenant).Usage with { StoredBytes = stored?.Find(tenant)?.Measured }))];
    }
}
