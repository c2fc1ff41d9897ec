using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Accounts;

/// <summary>Stores the security state of a snapshot or a restore as a <see cref="StoredSecurity"/>.</summary>
internal static class SecurityCodec
{
    public static void Write(ref WireWriter writer, SecuritySnapshot security)
    {
        var acls = security.Acls.Entries;
        var delegated = acls.Index().Where(acl => security.DelegatedAcls.Contains(acl.Item));
        var links = security.CopiedAcls.ToLookup(static one => one.Acl, static one => one.LinkId);
        var copied = acls.Index().SelectMany(acl => links[acl.Item].Order().Select(id => new AclOwner(acl.Index, id)));
        var stored = new StoredSecurity([.. security.Users.Values], acls, [.. security.Quotas], security.RecentChanges)
        {
            AccessKeys = [.. security.AccessKeys.Values],
            Tenants = security.Tenants.All,
            DelegatedAcls = [.. delegated.Select(static acl => (long)acl.Index)],
            QuotaHints = [.. security.QuotaHints],
            CopiedAcls = [.. copied],
        };
        StoredSecurity.Write(ref writer, stored);
    }

    public static SecuritySnapshot Read(ref WireReader reader)
    {
        var (stored, empty) = (StoredSecurity.Read(ref reader), SecuritySnapshot.Empty);

        // Empty state is written only when the catalog follows, and is recognized by its instance.
        if (!reader.Ok || stored is { Users: [], Acls: [], Quotas: [], RecentChanges: [], Tenants: [], QuotaHints: [] })
        {
            return empty;
        }

        var (acls, delegated) = (new AclSet([.. stored.Acls]), stored.DelegatedAcls.ToHashSet());
        return new SecuritySnapshot
        {
            Users = empty.Users.SetItems(stored.Users.Select(static user => KeyValuePair.Create(user.Name, user))),
            Acls = acls,
            Quotas = empty.Quotas.SetItems(stored.Quotas),
            QuotaHints = [.. stored.QuotaHints],
            RecentChanges = [.. stored.RecentChanges],
            AccessKeys = empty.AccessKeys.SetItems(
                stored.AccessKeys.Select(static key => KeyValuePair.Create(key.Id, key))),
            Tenants = stored.Tenants.Count == 0 ? empty.Tenants : new TenantTable(stored.Tenants),
            DelegatedAcls = [.. acls.Entries.Where((_, index) => delegated.Contains(index))],
            CopiedAcls =
            [
                .. stored.CopiedAcls.Where(one => one.Index < acls.Entries.Length)
                    .Select(one => (one.LinkId, acls.Entries[one.Index])),
            ],
        };
    }
}

/// <summary>The stored form of a <see cref="SecuritySnapshot"/>.</summary>
[WireRecord]
internal sealed partial record StoredSecurity(
    IReadOnlyList<UserAccount> Users,
    IReadOnlyList<AclEntry> Acls,
    IReadOnlyList<KeyValuePair<string, Quota>> Quotas,
    IReadOnlyList<long> RecentChanges)
{
    [WireOptional]
    public IReadOnlyList<AccessKey> AccessKeys { get; init; } = [];

    [WireOptional]
    public IReadOnlyList<Tenant> Tenants { get; init; } = [];

    /// <summary>Indexes into <see cref="Acls"/>.</summary>
    [WireOptional(WithPrevious = true)]
    public IReadOnlyList<long> DelegatedAcls { get; init; } = [];

    [WireOptional]
    public IReadOnlyList<QuotaHint> QuotaHints { get; init; } = [];

    [WireOptional]
    public IReadOnlyList<AclOwner> CopiedAcls { get; init; } = [];
}

/// <summary>A link that added the ACL at an index of <see cref="StoredSecurity.Acls"/>.</summary>
[WireRecord]
internal readonly partial record struct AclOwner([WireField(Min = 0)] int Index, long LinkId);
