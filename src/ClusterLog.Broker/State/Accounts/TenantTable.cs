using System.Collections.Immutable;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Broker.State.Accounts;

/// <summary>The tenants. Immutable, and lookups do not allocate. Invariant: no prefix starts with another.</summary>
internal sealed class TenantTable(IEnumerable<Tenant> tenants)
{
    public static TenantTable Empty { get; } = new([]);

    /// <summary>Ordered by prefix.</summary>
    public ImmutableArray<Tenant> All { get; } = [.. tenants.OrderBy(static one => one.Prefix, StringComparer.Ordinal)];

    public bool IsEmpty => All.IsEmpty;

    /// <summary>Whether a topic, subscription, group or transactional id belongs to the tenant.</summary>
    public static bool Owns(Tenant tenant, string resource) =>
        WithoutSourcePrefix(resource).StartsWith(tenant.Prefix, StringComparison.Ordinal);

    /// <summary>The tenant of a topic, subscription, group or transactional id, by its name in ACLs.</summary>
    public Tenant? Of(string resource) => OfAccount(WithoutSourcePrefix(resource));

    /// <summary>The tenant of a user or role.</summary>
    public Tenant? OfAccount(ReadOnlySpan<char> name)
    {
        var (low, high) = (0, All.Length - 1);
        while (low <= high)
        {
            var middle = (low + high) / 2;
            var prefix = All[middle].Prefix;
            if (name.StartsWith(prefix, StringComparison.Ordinal))
            {
                return All[middle];
            }

            (low, high) = name.CompareTo(prefix, StringComparison.Ordinal) < 0 ? (low, middle - 1) : (middle + 1, high);
        }

        return null;
    }

    public Tenant? Find(string name)
    {
        foreach (var tenant in All)
        {
            if (tenant.Name == name)
            {
                return tenant;
            }
        }

        return null;
    }

    /// <summary>Another tenant with a prefix that overlaps this one's; otherwise null.</summary>
    public Tenant? FindOverlap(Tenant tenant) => All.FirstOrDefault(other => other.Name != tenant.Name
        && (other.Prefix.StartsWith(tenant.Prefix, StringComparison.Ordinal)
            || tenant.Prefix.StartsWith(other.Prefix, StringComparison.Ordinal)));

    public TenantTable With(Tenant tenant) => new(All.Where(one => one.Name != tenant.Name).Append(tenant));

    public TenantTable Without(string name) => new(All.Where(one => one.Name != name));

    /// <summary>Removes a deleted user or role, so that a later holder of the name does not gain access.</summary>
    public TenantTable WithoutAdministrator(string principal) => All
        .Where(tenant => tenant.Administrators.Contains(principal))
        .Select(tenant => tenant with { Administrators = [.. tenant.Administrators.Where(one => one != principal)] })
        .Aggregate(this, static (table, tenant) => table.With(tenant));

    private static ReadOnlySpan<char> WithoutSourcePrefix(string resource) =>
        resource.StartsWith(RouteGraph.SourcePrefix, StringComparison.Ordinal)
            ? resource.AsSpan(RouteGraph.SourcePrefix.Length)
            : resource;
}
