using ClusterLog.Broker.State.Accounts;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Creates, updates or deletes a tenant. It never changes the tenant's resources.</summary>
/// <param name="ChangeId">Drawn once per request, so that a delayed retry cannot undo a later change.</param>
/// <param name="Change">Validated by the proposer.</param>
[Command(124, Level = FeatureLevel.Tenants, Feature = FeatureGate.ManagingTenants)]
internal sealed partial record AlterTenantCommand(long ChangeId, TenantChange Change) : MetadataCommand
{
    public Applied ApplyTo(MetadataSnapshot before)
    {
        var (tenants, name) = (before.Security.Tenants, Change.Name);
        if (before.Security.RecentChanges.Contains(ChangeId))
        {
            return Applied.Done(before);
        }

        return (Change.Action, tenants.Find(name)) switch
        {
            (TenantAction.Create, null) => Create(before, new(name, TenantValidation.PrefixOf(Change))),
            (TenantAction.Create, _) =>
                Applied.Refuse(before, ErrorCode.TenantAlreadyExists, $"Tenant '{name}' already exists."),
            (_, null) => Applied.Refuse(before, ErrorCode.UnknownTenant, $"Tenant '{name}' does not exist."),
            (TenantAction.Update, { } tenant) => Done(before, tenants.With(Update(tenant))),
            (TenantAction.Delete, _) => Done(before, tenants.Without(name)),
            _ => Applied.Refuse(before, ErrorCode.InvalidArgument, $"Action {Change.Action} is unknown."),
        };
    }

    private Applied Create(MetadataSnapshot before, Tenant tenant)
    {
        var tenants = before.Security.Tenants;
        var error = tenants.FindOverlap(tenant) is { } other
            ? $"The prefix '{tenant.Prefix}' overlaps '{other.Prefix}' of tenant '{other.Name}'."
            : tenants.All.Length >= SecurityLimits.TenantsMax
            ? $"A cluster has at most {SecurityLimits.TenantsMax} tenants."
            : null;
        return error is null
            ? Done(before, tenants.With(Update(tenant)))
            : Applied.Refuse(before, ErrorCode.InvalidArgument, error);
    }

    private Tenant Update(Tenant tenant)
    {
        var settings = Change.Settings;
        var administrators = settings.Administrators ?? tenant.Administrators;
        return tenant with
        {
            Administrators = [.. administrators.Distinct().Order(StringComparer.Ordinal)],
            Limits = new(
                settings.StoredBytes ?? tenant.Limits.StoredBytes,
                settings.Partitions ?? tenant.Limits.Partitions,
                settings.Definitions ?? tenant.Limits.Definitions),
        };
    }

    private Applied Done(MetadataSnapshot before, TenantTable tenants) =>
        Applied.Done(before with { Security = before.Security.Remember(ChangeId) with { Tenants = tenants } });
}
