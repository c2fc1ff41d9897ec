using System.Collections.Immutable;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Broker.State.Accounts;

/// <summary>
/// Users, ACLs, quotas and tenants. Immutable, and replaced only when they change, so a decision can be cached.
/// User names here have no <c>User:</c> prefix. A role exists while a user or an ACL names it.
/// </summary>
internal sealed record SecuritySnapshot
{
    public static SecuritySnapshot Empty { get; } = new();

    public ImmutableSortedDictionary<string, UserAccount> Users { get; init; } =
        ImmutableSortedDictionary.Create<string, UserAccount>(StringComparer.Ordinal);

    /// <summary>By id. Invariant: each belongs to one of <see cref="Users"/>.</summary>
    public ImmutableSortedDictionary<string, AccessKey> AccessKeys { get; init; } =
        ImmutableSortedDictionary.Create<string, AccessKey>(StringComparer.Ordinal);

    public AclSet Acls { get; init; } = new([]);

    /// <summary>The ACLs that a tenant administrator added. Invariant: each is in <see cref="Acls"/>.</summary>
    public ImmutableHashSet<AclEntry> DelegatedAcls { get; init; } = [];

    /// <summary>The ACLs that links added, and no operator. Invariant: each is in <see cref="Acls"/>.</summary>
    public ImmutableHashSet<(long LinkId, AclEntry Acl)> CopiedAcls { get; init; } = [];

    public TenantTable Tenants { get; init; } = TenantTable.Empty;

    /// <summary>By user; <see cref="SecurityNames.Any"/> holds the default.</summary>
    public ImmutableSortedDictionary<string, Quota> Quotas { get; init; } =
        ImmutableSortedDictionary.Create<string, Quota>(StringComparer.Ordinal);

    /// <summary>One for each entity and key.</summary>
    public ImmutableArray<QuotaHint> QuotaHints { get; init; } = [];

    /// <summary>The ids of the latest changes, oldest first.</summary>
    public ImmutableArray<long> RecentChanges { get; init; } = [];

    public bool HasAdmin => Users.Values.Any(static user => user.IsAdmin);

    /// <summary>The limits in force for a user. Null and 0 are unlimited.</summary>
    public Quota QuotaOf(string user) => Quotas.GetValueOrDefault(user).Or(Quotas.GetValueOrDefault(SecurityNames.Any));

    public bool IsAdmin(string user) => RolesOf(user).Contains(SecurityNames.Admin);

    /// <summary>
    /// Whether the user can grant rights: as an admin, with Alter on the cluster from any host, or as a tenant's
    /// administrator. Does not allocate.
    /// </summary>
    public bool HasAdminRights(string user)
    {
        foreach (var host in Acls.ClusterHosts)
        {
            if (Allows(user, host, AclResourceType.Cluster, SecurityNames.Any, AclOperation.Alter))
            {
                return true;
            }
        }

        var query = new AclQuery(user, RolesOf(user), SecurityNames.Any, AclOperation.All);
        foreach (var tenant in Tenants.All)
        {
            if (query.Administers(tenant))
            {
                return true;
            }
        }

        return IsAdmin(user);
    }

    /// <summary>The tenants that name the user or one of its roles as an administrator.</summary>
    public IEnumerable<Tenant> AdministeredBy(string user) =>
        Tenants.All.Where(new AclQuery(user, RolesOf(user), SecurityNames.Any, AclOperation.All).Administers);

    /// <summary>Records the id of a change, so that a retry has no effect.</summary>
    public SecuritySnapshot Remember(long changeId) =>
        this with { RecentChanges = [.. RecentChanges.TakeLast(SecurityLimits.RecentChangesMax - 1), changeId] };

    /// <summary>Decides access without allocating. Deny rules do not apply to admins. The cluster's name is ignored.</summary>
    /// <param name="isImplied">Whether another right allows it, so that only a deny rule refuses.</param>
    public bool Allows(
        string user, string host, AclResourceType type, string name, AclOperation operation, bool isImplied = false)
    {
        var query = new AclQuery(user, RolesOf(user), host, operation);
        return query.Roles.Contains(SecurityNames.Admin)
            || Acls.Allows(query, type, name, isImplied || Administers(query, type, name));
    }

    /// <summary>Whether the operation is allowed on at least one name of the type. Scans all ACLs.</summary>
    public bool AllowsAny(string user, string host, AclResourceType type, AclOperation operation) =>
        IsAdmin(user) || Acls.AllowsAny(new AclQuery(user, RolesOf(user), host, operation), type)
        || AdministeredBy(user).Any(tenant => Allows(user, host, type, tenant.Prefix + '\0', operation));

    /// <summary>Whether the operation is allowed on every possible name with a prefix, which may be empty. Scans all ACLs.</summary>
    public bool AllowsPrefix(string user, string host, AclResourceType type, string prefix, AclOperation operation)
    {
        var query = new AclQuery(user, RolesOf(user), host, operation);
        return IsAdmin(user) || Acls.AllowsPrefix(query, type, prefix, Administers(query, type, prefix));
    }

    /// <summary>Whether a deny rule covers the name, or any name with it as a prefix.</summary>
    public bool Denies(
        string user, string host, AclResourceType type, string name, bool isPrefix, AclOperation operation)
    {
        var query = new AclQuery(user, RolesOf(user), host, operation);
        return !IsAdmin(user) && !(isPrefix
            ? Acls.AllowsPrefix(query, type, name, isAllowed: true)
            : Acls.Allows(query, type, name, isAllowed: true));
    }

    // A tenant's administrators need no allow rule for its resources. Deny rules still apply to them.
    private bool Administers(in AclQuery query, AclResourceType type, string name) =>
        type != AclResourceType.Cluster && query.Administers(Tenants.Of(name));

    private ImmutableArray<string> RolesOf(string user) => Users.TryGetValue(user, out var account) ? account.Roles : [];
}
