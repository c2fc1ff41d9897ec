using System.Collections.Immutable;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Accounts;

/// <summary>
/// The security state in a metadata snapshot. See <see cref="SecurityFields"/> for the parts.
/// <code>
/// [[[name, [verifier ...], [role ...], credentialVersion, createdVersion?] ...], [acl ...], quotas, [changeId ...],
///  [[keyId, user, secret] ...]?]
/// </code>
/// </summary>
internal static class SecurityCodec
{
    public static void Write(ref WireWriter writer, SecuritySnapshot security)
    {
        writer.WriteArrayHeader(security.AccessKeys.IsEmpty ? 4 : 5);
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
        if (!security.AccessKeys.IsEmpty)
        {
            SecurityFields.Write(ref writer, security.AccessKeys.Values.ToList());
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
        WireArray.SkipFields(ref reader, Math.Max(0, extra - 1));

        // Empty state is written only when the catalog follows, and is recognized by its instance.
        return security is { RecentChanges.IsEmpty: true, Users.IsEmpty: true, Quotas.IsEmpty: true, Acls.Entries: [] } ? SecuritySnapshot.Empty : security;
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
