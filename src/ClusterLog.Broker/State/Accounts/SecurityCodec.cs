using System.Collections.Immutable;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Accounts;

/// <summary>
/// The security state in a metadata snapshot. See <see cref="SecurityFields"/> for the parts.
/// <code>
/// [[[name, [verifier ...], [role ...], credentialVersion] ...], [acl ...], quotas, [changeId ...]]
/// </code>
/// </summary>
internal static class SecurityCodec
{
    public static void Write(ref WireWriter writer, SecuritySnapshot security)
    {
        writer.WriteArrayHeader(4);
        writer.WriteArrayHeader(security.Users.Count);
        foreach (var user in security.Users.Values)
        {
            writer.WriteArrayHeader(4);
            writer.Write(user.Name);
            SecurityFields.Write(ref writer, user.Verifiers);
            WireList.WriteStrings(ref writer, user.Roles);
            writer.Write(user.CredentialVersion);
        }

        SecurityFields.Write(ref writer, security.Acls.Entries);
        SecurityFields.Write(ref writer, security.Quotas);
        WireList.WriteLongs(ref writer, security.RecentChanges);
    }

    public static SecuritySnapshot Read(ref WireReader reader) => SecurityFields.ReadRow(ref reader, 4, static (ref row) => new SecuritySnapshot
    {
        Users = SecuritySnapshot.Empty.Users.SetItems(
            SecurityFields.ReadRows(ref row, 4, ReadUser).Select(static user => KeyValuePair.Create(user.Name, user))),
        Acls = new([.. SecurityFields.ReadAcls(ref row)]),
        Quotas = SecuritySnapshot.Empty.Quotas.SetItems(SecurityFields.ReadQuotas(ref row)),
        RecentChanges = WireList.ReadLongs(ref row).ToImmutableArray(),
    });

    private static UserAccount ReadUser(ref WireReader reader) =>
        new(reader.ReadString(), [.. SecurityFields.ReadVerifiers(ref reader)], [.. WireList.ReadStrings(ref reader)], reader.ReadInt64());
}
