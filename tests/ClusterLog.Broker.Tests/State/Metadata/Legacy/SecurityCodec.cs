using System.Collections.Immutable;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

using ClusterLog.Broker.State.Accounts;

namespace ClusterLog.Broker.Tests.State.Metadata.Legacy;

internal static class OldSecurityCodec
{
    public static void Write(ref WireWriter writer, SecuritySnapshot security)
    {
        var hasTenants = !security.Tenants.IsEmpty || !security.DelegatedAcls.IsEmpty;
        writer.WriteArrayHeader(hasTenants ? 7 : security.AccessKeys.IsEmpty ? 4 : 5);
        writer.WriteArrayHeader(security.Users.Count);
        foreach (var user in security.Users.Values)
        {
            writer.WriteArrayHeader(user.CreatedVersion == 0 ? 4 : 5);
            writer.Write(user.Name);
            SecurityFields.Write(ref writer, user.Verifiers);
            WireList.WriteStrings(ref writer, user.Roles);
            writer.Write(user.CredentialVersion);
            if (user.CreatedVersion != 0)
            {
                writer.Write(user.CreatedVersion);
            }
        }

        SecurityFields.Write(ref writer, security.Acls.Entries);
        SecurityFields.Write(ref writer, security.Quotas);
        WireList.WriteLongs(ref writer, security.RecentChanges);
        if (hasTenants || !security.AccessKeys.IsEmpty)
        {
            SecurityFields.Write(ref writer, security.AccessKeys.Values.ToList());
        }

        if (hasTenants)
        {
            WriteTenants(ref writer, security);
        }
    }

    public static SecuritySnapshot Read(ref WireReader reader)
    {
        var extra = WireArray.ReadHeader(ref reader, 4);
        var security = new SecuritySnapshot
        {
            Users = SecuritySnapshot.Empty.Users.SetItems(WireList.Read(ref reader, ReadUser).Select(static user => KeyValuePair.Create(user.Name, user))),
            Acls = new([.. SecurityFields.ReadAcls(ref reader)]),
            Quotas = SecuritySnapshot.Empty.Quotas.SetItems(SecurityFields.ReadQuotas(ref reader)),
            RecentChanges = WireList.ReadLongs(ref reader).ToImmutableArray(),
            AccessKeys = SecuritySnapshot.Empty.AccessKeys.SetItems(
                extra > 0 ? SecurityFields.ReadAccessKeys(ref reader).Select(static key => KeyValuePair.Create(key.Id, key)) : []),
        };
        if (extra >= 3)
        {
            security = ReadTenants(ref reader, security);
            WireArray.SkipFields(ref reader, extra - 3);
            return security;
        }

        WireArray.SkipFields(ref reader, Math.Max(0, extra - 1));

        // Empty state is written only when the catalog follows, and is recognized by its instance.
        return security is { RecentChanges.IsEmpty: true, Users.IsEmpty: true, Quotas.IsEmpty: true, Acls.Entries: [] } ? SecuritySnapshot.Empty : security;
    }

    private static void WriteTenants(ref WireWriter writer, SecuritySnapshot security)
    {
        writer.WriteArrayHeader(security.Tenants.All.Length);
        foreach (var tenant in security.Tenants.All)
        {
            TenantFields.Write(ref writer, tenant);
        }

        var delegated = security.Acls.Entries.Index().Where(acl => security.DelegatedAcls.Contains(acl.Item));
        WireList.WriteLongs(ref writer, [.. delegated.Select(static acl => (long)acl.Index)]);
    }

    private static SecuritySnapshot ReadTenants(ref WireReader reader, SecuritySnapshot security)
    {
        var tenants = new TenantTable(WireList.Read(ref reader, TenantFields.ReadTenant));
        var delegated = WireList.ReadLongs(ref reader).ToHashSet();
        return security with
        {
            Tenants = tenants,
            DelegatedAcls = [.. security.Acls.Entries.Where((_, index) => delegated.Contains(index))],
        };
    }

    private static UserAccount ReadUser(ref WireReader reader)
    {
        var extra = WireArray.ReadHeader(ref reader, 4);
        var user = new UserAccount(reader.ReadString(), [.. SecurityFields.ReadVerifiers(ref reader)], [.. WireList.ReadStrings(ref reader)], reader.ReadInt64())
        {
            CreatedVersion = extra > 0 ? reader.ReadInt64() : 0,
        };
        WireArray.SkipFields(ref reader, Math.Max(0, extra - 1));
        return user;
    }
}
